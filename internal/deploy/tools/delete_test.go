package tools

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestDelete(t *testing.T) {
	for name, c := range map[string]struct {
		tool    deploy.Tool
		object  string
		deleted bool
	}{
		"unknown":           {ForOwner(nil), "", true},
		"kept for Helm":     {ForOwner(nil), manifest.Annotated("helm.sh/resource-policy: keep"), false},
		"kept for Flux":     {ForOwner(nil), manifest.Annotated("kustomize.toolkit.fluxcd.io/prune: disabled"), false},
		"kept for Argo CD":  {ForOwner(nil), manifest.Annotated("argocd.argoproj.io/sync-options: Prune=false"), false},
		"operator":          {Operator{}, "apiVersion: v1, kind: Service", true},
		"operator, a claim": {Operator{}, "apiVersion: v1, kind: PersistentVolumeClaim", false},
		"operator, RBAC":    {Operator{}, "apiVersion: rbac.authorization.k8s.io/v1, kind: Role", false},
	} {
		got := c.tool.Delete(deploy.Object{Unstructured: manifest.Of(t, c.object)}, deploy.OwnerState{})
		if got.Prunes != c.deleted || got.Cascades != c.deleted {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
