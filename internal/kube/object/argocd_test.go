package object_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

func TestOnlyForceWithReplaceRecreates(t *testing.T) {
	for options, want := range map[string]bool{
		"": false, "Force=true": false, "Replace=true": false, "Force=false,Replace=true": false,
		"Force=true,Replace=true": true, "Replace=true, Prune=false, Force=true": true,
	} {
		if got := object.RecreatedOnSync(map[string]string{object.AnnotationSyncOptions: options}); got != want {
			t.Errorf("%q: got %v, want %v", options, got, want)
		}
	}
}

func TestPruneProtection(t *testing.T) {
	type texts = map[string]string
	tracked := texts{"app.kubernetes.io/instance": "git"}
	all := texts{object.AnnotationSyncOptions: "Prune=false,Delete=false", object.AnnotationCompareOptions: "IgnoreExtraneous"}
	for name, c := range map[string]struct{ labels, annotations, want texts }{
		"no instance label":   {labels: texts{"app": "gitlab"}},
		"the default label":   {labels: tracked, want: all},
		"Argo CD's own label": {labels: texts{"argocd.argoproj.io/instance": "git"}, want: all},
		"protected already":   {labels: tracked, annotations: all},
		"other options stay": {
			labels:      tracked,
			annotations: texts{object.AnnotationSyncOptions: "Validate=false, Prune=false", object.AnnotationCompareOptions: "IgnoreExtraneous"},
			want:        texts{object.AnnotationSyncOptions: "Validate=false,Prune=false,Delete=false"},
		},
	} {
		if diff := cmp.Diff(c.want, object.PruneProtection(c.labels, c.annotations), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
