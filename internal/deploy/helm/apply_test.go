package helm

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestOnlyTheCRDFolderIsNeverUpdated(t *testing.T) {
	for _, inFolder := range []bool{false, true} {
		got := Release{}.Apply(deploy.Object{Unstructured: manifest.Of(t, ""), InCRDFolder: inFolder}, nil)
		if want := (deploy.Apply{CreateOnly: inFolder}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
