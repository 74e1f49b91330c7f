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
	kinds := []string{"Project", "ImmutableTagRule", "Label"}
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			env := newWorld(t)
			random := rand.New(rand.NewPCG(seed, 0))
			var originals, all []resource
			for _, kindName := range kinds {
				originals = append(originals, env.createReady(kindName, oldNamespace))
				all = append(all, shop(kindName, oldNamespace), shop(kindName, newNamespace))
			}
			env.pushImage()
			if seed%3 == 2 {
				env.patchSpec(originals[0], setOrphan)
			}

			// At random steps, the new resources are applied, the old ones are pruned, and the image is deleted.
			applyAt := random.IntN(12)
			pruneAt := random.IntN(12)
			emptyAt := 6 + random.IntN(30)
			for step := range 30 {
				if step == applyAt {
					for _, kindName := range kinds {
						env.apply(kindName, newNamespace, adopting)
					}
				}
				if step == pruneAt {
					env.delete(originals...)
				}
				if step == emptyAt {
					env.harbor.Remove("artifacts")
				}

				next := all[random.IntN(len(all))]
				ready := env.reconcile(next)
				t.Logf("step %d: %v is %s", step, next, ready.Reason)

				for _, kindName := range kinds {
					protectsImage := kindName == "ImmutableTagRule" && step < emptyAt
					isAdopted := env.ready(shop(kindName, newNamespace)).Reason == v1alpha1.ReasonReconciled
					if protectsImage || isAdopted {
						env.expectCountInHarbor(kindName, 1)
					}
				}
			}

			// In the end, the new namespace has every object.
			for _, kindName := range kinds {
				env.reconcileExpecting(shop(kindName, newNamespace), v1alpha1.ReasonReconciled)
				env.reconcileExpecting(shop(kindName, oldNamespace), gone)
				env.expectCountInHarbor(kindName, 1)
			}
		})
	}
}
