package argocd_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
)

func TestOnlyForceWithReplaceRecreatesAnObjectOnEverySync(t *testing.T) {
	tests := []struct {
		name    string
		options string
		want    bool
	}{
		{name: "no options"},
		{name: "Force alone", options: "Force=true"},
		{name: "Replace alone", options: "Replace=true"},
		{name: "Replace with Force turned off", options: "Force=false,Replace=true"},
		{name: "Force and Replace", options: "Force=true,Replace=true", want: true},
		{name: "both among other options", options: "Replace=true, Prune=false, Force=true", want: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			annotations := map[string]string{argocd.AnnotationSyncOptions: tt.options}

			if got := argocd.RecreatedOnSync(annotations); got != tt.want {
				t.Errorf("RecreatedOnSync() = %v, want %v", got, tt.want)
			}
		})
	}
}

// Argo CD takes an object with its instance label for its own, and prunes it if it is not in Git.
func TestPruneProtectionReturnsTheAnnotationsThatATrackedObjectLacks(t *testing.T) {
	type stringMap = map[string]string
	tracked := stringMap{"app.kubernetes.io/instance": "git"}
	fullProtection := stringMap{
		argocd.AnnotationSyncOptions:    "Prune=false,Delete=false",
		argocd.AnnotationCompareOptions: "IgnoreExtraneous",
	}

	tests := []struct {
		name        string
		labels      stringMap
		annotations stringMap
		want        stringMap
	}{
		{
			name:   "adds nothing without an instance label",
			labels: stringMap{"app": "gitlab"},
		},
		{
			name:   "protects an object with the default instance label",
			labels: tracked,
			want:   fullProtection,
		},
		{
			name:   "protects an object with Argo CD's own instance label",
			labels: stringMap{"argocd.argoproj.io/instance": "git"},
			want:   fullProtection,
		},
		{
			name:        "adds nothing to a protected object",
			labels:      tracked,
			annotations: fullProtection,
		},
		{
			name:   "keeps the other sync options",
			labels: tracked,
			annotations: stringMap{
				argocd.AnnotationSyncOptions:    "Validate=false, Prune=false",
				argocd.AnnotationCompareOptions: "IgnoreExtraneous",
			},
			want: stringMap{argocd.AnnotationSyncOptions: "Validate=false,Prune=false,Delete=false"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := argocd.PruneProtection(tt.labels, tt.annotations)

			if diff := cmp.Diff(tt.want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("PruneProtection() (-want +got):\n%s", diff)
			}
		})
	}
}
