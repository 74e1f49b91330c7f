package lifecycle_test

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Other removed fields go back to their defaults. Doing that with spec.public would lock out a project's users.
func TestPublicProjectStaysPublicWhenAnAdoptingSpecOmitsPublic(t *testing.T) {
	tests := []struct {
		name    string
		renamed bool
	}{
		{name: "the same resource"},
		{name: "a renamed resource", renamed: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			env := newWorld(t)
			project := env.createReady("Project", oldNamespace)
			env.patchSpec(project, `"public":true`)
			env.reconcileExpecting(project, v1alpha1.ReasonReconciled)
			env.settings.Client = publicOmittingClient{env.cluster}
			if tt.renamed {
				project = renameProject(env, project, "store")
			}

			// Through publicOmittingClient, the operator sees this edit as the removal of spec.public.
			env.patchSpec(project, `"public":false,"creationPolicy":"Adopt"`)
			for range 2 { // The second reconcile starts from the status that the first has written.
				env.reconcileExpecting(project, v1alpha1.ReasonReconciled)
			}

			metadata, _ := env.objectsInHarbor("Project")[0]["metadata"].(fakeharbor.Object)
			if metadata["public"] != "true" {
				t.Errorf("metadata.public in Harbor = %v, want true", metadata["public"])
			}
		})
	}
}

// renameProject replaces a Project by an adopting one with another metadata.name, and returns that.
func renameProject(env *world, project resource, name string) resource {
	env.t.Helper()

	manifest := env.manifest("Project", oldNamespace, "name: shop")
	manifest.SetName(name)
	manifest.SetUID(types.UID(name))
	manifest.SetGeneration(1)
	env.must(env.cluster.Create(env.t.Context(), manifest))
	successor := resource{kind: "Project", namespace: oldNamespace, name: name}
	env.patchSpec(successor, `"creationPolicy":"Adopt"`)

	env.delete(project)
	env.reconcile(project) // Hands the project over to the successor.
	return successor
}

// publicOmittingClient reads an adopting Project as if it omitted spec.public. The cluster in memory stores Go
// types, which cannot omit it.
type publicOmittingClient struct{ client.Client }

func (c publicOmittingClient) Get(
	ctx context.Context,
	key client.ObjectKey,
	o client.Object,
	options ...client.GetOption,
) error {
	err := c.Client.Get(ctx, key, o, options...)
	if manifest, ok := o.(*unstructured.Unstructured); ok {
		policy, _, _ := unstructured.NestedString(manifest.Object, "spec", "creationPolicy")
		if policy == string(v1alpha1.CreationAdopt) {
			unstructured.RemoveNestedField(manifest.Object, "spec", "public")
		}
	}
	return err
}
