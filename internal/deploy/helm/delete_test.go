package helm

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestDelete(t *testing.T) {
	for name, c := range map[string]struct {
		annotations       string
		inFolder, deleted bool
	}{
		"template":       {deleted: true},
		"kept":           {annotations: "helm.sh/resource-policy: keep"},
		"another policy": {annotations: "helm.sh/resource-policy: delete", deleted: true},
		"hook":           {annotations: "helm.sh/hook: pre-install"},
		"crds folder":    {inFolder: true},
		"kept for Flux":  {annotations: "kustomize.toolkit.fluxcd.io/prune: disabled", deleted: true},
	} {
		o := deploy.Object{Unstructured: manifest.Of(t, manifest.Annotated(c.annotations)), InCRDFolder: c.inFolder}
		want := deploy.Delete{Prunes: c.deleted, Cascades: c.deleted, KeepAnnotation: "helm.sh/resource-policy: keep"}
		if got := (Release{}).Delete(o, deploy.OwnerState{}); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestOnlyAnUninstallAcceptsAnotherSpellingOfKeep(t *testing.T) {
	o := deploy.Object{Unstructured: manifest.Of(t, manifest.Annotated("helm.sh/resource-policy: ' Keep'"))}

	got := (Release{}).Delete(o, deploy.OwnerState{})
	if !got.Prunes || got.Cascades {
		t.Errorf("got %+v, want a deletion only by an upgrade", got)
	}
}
