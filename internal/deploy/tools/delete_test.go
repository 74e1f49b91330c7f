package tools

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestUnknownToolAndOperatorDeleteOnlyUnprotectedObjects(t *testing.T) {
	unknownTool := ForOwner(nil)

	tests := []struct {
		name        string
		tool        deploy.Tool
		object      string
		wantDeleted bool // Both when the object is dropped and when its owner is deleted.
	}{
		{
			name:        "an unknown tool deletes by default",
			tool:        unknownTool,
			wantDeleted: true,
		},
		{
			name:   "an unknown tool keeps an object with Helm's annotation",
			tool:   unknownTool,
			object: manifest.Annotated("helm.sh/resource-policy: keep"),
		},
		{
			name:   "an unknown tool keeps an object with Flux's annotation",
			tool:   unknownTool,
			object: manifest.Annotated("kustomize.toolkit.fluxcd.io/prune: disabled"),
		},
		{
			name:   "an unknown tool keeps an object with Argo CD's annotation",
			tool:   unknownTool,
			object: manifest.Annotated("argocd.argoproj.io/sync-options: Prune=false"),
		},
		{
			name:        "the operator deletes a Service",
			tool:        Operator{},
			object:      "apiVersion: v1, kind: Service",
			wantDeleted: true,
		},
		{
			name:   "the operator keeps a claim",
			tool:   Operator{},
			object: "apiVersion: v1, kind: PersistentVolumeClaim",
		},
		{
			name:   "the operator keeps RBAC",
			tool:   Operator{},
			object: "apiVersion: rbac.authorization.k8s.io/v1, kind: Role",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := deploy.Object{Unstructured: manifest.Of(t, tt.object)}

			got := tt.tool.Delete(object, deploy.OwnerState{})

			if got.Prunes != tt.wantDeleted {
				t.Errorf("Prunes = %v, want %v", got.Prunes, tt.wantDeleted)
			}
			if got.Cascades != tt.wantDeleted {
				t.Errorf("Cascades = %v, want %v", got.Cascades, tt.wantDeleted)
			}
		})
	}
}
