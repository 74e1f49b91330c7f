package lifecycle_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// A team moves to another namespace, whose resources adopt. In any order of the reconciles, what a Ready resource
// manages exists, and images keep their immutable tag rule.
func TestMoveToAnotherNamespaceKeepsManagedObjectsAndImageProtection(t *testing.T) {
	const (
		steps           = 30 // Each step reconciles one random resource.
		syncSteps       = 12 // The move is applied and pruned within these first steps.
		minStepsOfImage = 6  // The image stays at least this long, and may outlast all steps.
	)
	kinds := []string{"Project", "ImmutableTagRule", "Label"}
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			env := newWorld(t)
			random := rand.New(rand.NewPCG(seed, 0))
			var originals, all []resource
			for _, kindName := range kinds {
				originals = append(originals, env.createReady(kindName, oldNamespace))
				all = append(all, sampleOf(kindName, oldNamespace), sampleOf(kindName, newNamespace))
			}
			env.pushImage() // Harbor refuses to delete a project with an image.
			if orphansProject := seed%3 == 2; orphansProject {
				env.patchSpec(sampleOf("Project", oldNamespace), setOrphan)
			}

			// At random steps, the new resources are applied, the old ones are pruned, and the image is deleted.
			applyAt := random.IntN(syncSteps)
			pruneAt := random.IntN(syncSteps)
			deleteImageAt := minStepsOfImage + random.IntN(steps)
			for step := range steps {
				if step == applyAt {
					for _, kindName := range kinds {
						env.apply(kindName, newNamespace, adopting)
					}
				}
				if step == pruneAt {
					env.delete(originals...)
				}
				if step == deleteImageAt {
					env.deleteImages()
				}

				next := all[random.IntN(len(all))]
				ready := env.reconcile(next)
				t.Logf("step %d: %v is %s", step, next, ready.Reason)

				for _, kindName := range kinds {
					protectsImage := kindName == "ImmutableTagRule" && step < deleteImageAt
					adopter := sampleOf(kindName, newNamespace)
					isAdopted := env.readyCondition(adopter).Reason == v1alpha1.ReasonReconciled
					if protectsImage || isAdopted {
						env.expectCountInHarbor(kindName, 1)
					}
				}
			}

			// In the end, the new namespace has every object.
			for _, kindName := range kinds {
				env.reconcileExpecting(sampleOf(kindName, newNamespace), v1alpha1.ReasonReconciled)
				env.reconcileExpecting(sampleOf(kindName, oldNamespace), gone)
				env.expectCountInHarbor(kindName, 1)
			}
		})
	}
}
