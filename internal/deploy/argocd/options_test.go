package argocd_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
)

func TestOnlyForceWithReplaceRecreates(t *testing.T) {
	for options, want := range map[string]bool{
		"": false, "Force=true": false, "Replace=true": false, "Force=false,Replace=true": false,
		"Force=true,Replace=true": true, "Replace=true, Prune=false, Force=true": true,
	} {
		if got := argocd.RecreatedOnSync(map[string]string{argocd.AnnotationSyncOptions: options}); got != want {
			t.Errorf("%q: got %v, want %v", options, got, want)
		}
	}
}

func TestPruneProtection(t *testing.T) {
	type texts = map[string]string
	tracked := texts{"app.kubernetes.io/instance": "git"}
	all := texts{argocd.AnnotationSyncOptions: "Prune=false,Delete=false", argocd.AnnotationCompareOptions: "IgnoreExtraneous"}
	for name, c := range map[string]struct{ labels, annotations, want texts }{
		"no instance label":   {labels: texts{"app": "gitlab"}},
		"the default label":   {labels: tracked, want: all},
		"Argo CD's own label": {labels: texts{"argocd.argoproj.io/instance": "git"}, want: all},
		"protected already":   {labels: tracked, annotations: all},
		"other options stay": {
			labels:      tracked,
			annotations: texts{argocd.AnnotationSyncOptions: "Validate=false, Prune=false", argocd.AnnotationCompareOptions: "IgnoreExtraneous"},
			want:        texts{argocd.AnnotationSyncOptions: "Validate=false,Prune=false,Delete=false"},
		},
	} {
		if diff := cmp.Diff(c.want, argocd.PruneProtection(c.labels, c.annotations), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
