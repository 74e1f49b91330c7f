package lifecycle_test

import (
	"context"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Each case runs for every kind. It starts with one Ready resource, which has created one object in Harbor.
func TestDeletedResourceDeletesItsObjectUnlessOrphanedOrSuspended(t *testing.T) {
	tests := []struct {
		name         string
		fields       string // Spec fields at the creation, in YAML.
		edit         string // Spec fields that are patched just before the deletion, in JSON.
		wantInHarbor int
	}{
		{
			name:         "deletes by default",
			wantInHarbor: 0,
		},
		{
			name:         "keeps with Orphan",
			fields:       orphan,
			wantInHarbor: 1,
		},
		{
			name:         "keeps after a change to Orphan",
			edit:         setOrphan,
			wantInHarbor: 1,
		},
		{
			name:         "deletes after a change to Delete",
			fields:       orphan,
			edit:         `"deletionPolicy":"Delete"`,
			wantInHarbor: 0,
		},
		{
			name:         "keeps while suspended",
			edit:         `"suspend":true`,
			wantInHarbor: 1,
		},
	}
	for kindName := range samples {
		for _, tt := range tests {
			t.Run(kindName+"/"+tt.name, func(t *testing.T) {
				env := newWorld(t)
				if kindName != "Project" { // The other kinds belong to a project.
					env.createReady("Project", oldNamespace)
				}
				subject := env.createReady(kindName, oldNamespace, tt.fields)
				env.patchSpec(subject, tt.edit)

				env.delete(subject)
				env.reconcileExpecting(subject, gone)

				env.expectCountInHarbor(kindName, tt.wantInHarbor)
			})
		}
	}
}

// Both Projects name the project shop. The second neither created nor adopted it, so it may not delete it.
func TestDeletingAProjectInConflictLeavesTheObject(t *testing.T) {
	env := newWorld(t)
	owner := env.createReady("Project", oldNamespace, orphan)
	env.delete(owner)
	env.reconcileExpecting(owner, gone)
	duplicate := env.apply("Project", newNamespace)
	env.reconcileExpecting(duplicate, v1alpha1.ReasonConflict)

	env.delete(duplicate)
	env.reconcileExpecting(duplicate, gone)

	env.expectCountInHarbor("Project", 1)
}

// Both Projects name the project shop. The second cannot adopt it while the first manages it.
func TestDeletingAProjectLeavesTheObjectThatAnotherOwns(t *testing.T) {
	env := newWorld(t)
	env.createReady("Project", oldNamespace, orphan)
	duplicate := env.apply("Project", newNamespace, adopting)
	env.reconcileExpecting(duplicate, v1alpha1.ReasonOwnedByAnother)

	env.delete(duplicate)
	env.reconcileExpecting(duplicate, gone)

	env.expectCountInHarbor("Project", 1)
}

// A Project that is being deleted blocks no adoption. Once its project is adopted, it must stop trying to delete it.
func TestADeletedProjectLeavesWhatAnotherHasAdopted(t *testing.T) {
	tests := []struct {
		name           string
		staleCache     bool
		adopterOrphans bool
	}{
		{name: "the adopter stays"},
		{name: "the cache does not show the adoption yet", staleCache: true},
		{name: "the adopter is being deleted with Orphan", adopterOrphans: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// An image blocks the deletion, which leaves time for the adoption.
			env := newWorld(t)
			original := env.createReady("Project", oldNamespace)
			env.pushImage()
			env.delete(original)
			env.reconcileExpecting(original, deletionBlocked)

			adopter := env.createReady("Project", newNamespace, adopting)
			if tt.staleCache {
				env.settings.Cached = staleCache{env.cluster}
			}
			if tt.adopterOrphans {
				env.patchSpec(adopter, setOrphan)
				env.delete(adopter)
			}

			// Without the image, Harbor would allow the deletion.
			env.deleteImages()
			env.reconcileExpecting(original, gone)

			env.expectCountInHarbor("Project", 1)
			env.expectEvent("to Project new/shop, which manages it")
		})
	}
}

// staleCache lists Projects without the status of those in the namespace new.
type staleCache struct{ client.Reader }

func (c staleCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	err := c.Reader.List(ctx, list, options...)
	if projects, ok := list.(*v1alpha1.ProjectList); ok {
		for i := range projects.Items {
			if projects.Items[i].Namespace == newNamespace {
				projects.Items[i].Status = v1alpha1.ProjectStatus{}
			}
		}
	}
	return err
}
