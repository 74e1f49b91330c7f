package judge

import (
	"reflect"
	"testing"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// The suite reconciles in the most harmful order: a claim that moves is pruned before its new owner adopts it,
// and both owners run before their parent can update them.
func TestRoundsReconcileTheOldOwnerThenTheNewOwnerThenTheirParent(t *testing.T) {
	const claim = "{kind: PersistentVolumeClaim, metadata: {name: data}}"
	move := &trial{
		order: ChildrenFirst,
		old:   flux.Files{"giver/a.yaml": claim},
		new:   flux.Files{"receiver/a.yaml": claim},
	}

	rounds := move.rounds([]applier{
		{object: kustomizationNamed("root"), parent: "Kustomization root", folders: []string{"./clusters"}},
		{object: kustomizationNamed("receiver"), parent: "Kustomization root", folders: []string{"./receiver"}},
		{object: kustomizationNamed("giver"), parent: "Kustomization root", folders: []string{"./giver"}},
	})

	want := [][]string{{"giver"}, {"receiver"}, {"root"}}
	if got := namesByRound(rounds); !reflect.DeepEqual(got, want) {
		t.Errorf("rounds() = %q, want %q", got, want)
	}
}

// kustomizationNamed returns a Kustomization that has only a name.
func kustomizationNamed(name string) object {
	return reference("v1", "Kustomization", "", name).Object
}

// namesByRound replaces each object with its name.
func namesByRound(rounds [][]object) [][]string {
	names := make([][]string, len(rounds))
	for i, round := range rounds {
		for _, member := range round {
			names[i] = append(names[i], member.name())
		}
	}
	return names
}
