package helm

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestHelmUpdatesEverythingButTheCRDFolder(t *testing.T) {
	tests := []struct {
		name        string
		inCRDFolder bool
		want        deploy.Apply
	}{
		{name: "updates a template"},
		{name: "only creates an object of the crds folder", inCRDFolder: true, want: deploy.Apply{CreateOnly: true}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := deploy.Object{Unstructured: manifest.Of(t, ""), InCRDFolder: tt.inCRDFolder}

			got := Release{}.Apply(object, nil)

			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("Apply() (-want +got):\n%s", diff)
			}
		})
	}
}
