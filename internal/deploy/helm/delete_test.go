package helm

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestHelmDeletesOnlyRegularTemplatesWithoutTheKeepPolicy(t *testing.T) {
	tests := []struct {
		name         string
		annotations  string
		inCRDFolder  bool
		wantPrunes   bool // An upgrade deletes the object once the chart drops it.
		wantCascades bool // An uninstall deletes the object.
	}{
		{
			name:         "deletes a template",
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:        "keeps an object with the keep policy",
			annotations: "helm.sh/resource-policy: keep",
		},
		{
			name:         "deletes an object with another policy",
			annotations:  "helm.sh/resource-policy: delete",
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:        "keeps a hook",
			annotations: "helm.sh/hook: pre-install",
		},
		{
			name:        "keeps an object of the crds folder",
			inCRDFolder: true,
		},
		{
			name:         "ignores Flux's annotation",
			annotations:  "kustomize.toolkit.fluxcd.io/prune: disabled",
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:        "accepts another spelling of keep only in an uninstall",
			annotations: "helm.sh/resource-policy: ' Keep'",
			wantPrunes:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := deploy.Object{
				Unstructured: manifest.Of(t, manifest.Annotated(tt.annotations)),
				InCRDFolder:  tt.inCRDFolder,
			}

			got := Release{}.Delete(object, deploy.OwnerState{})

			want := deploy.Delete{
				Prunes:         tt.wantPrunes,
				Cascades:       tt.wantCascades,
				KeepAnnotation: "helm.sh/resource-policy: keep",
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Delete() (-want +got):\n%s", diff)
			}
		})
	}
}
