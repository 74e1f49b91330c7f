package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// failedOwners returns the Kustomizations and Applications that fail because an overlay in their build has an error.
//
// Portcullis may go on building without a broken part, so that it can check the rest. The real controller stops, and
// neither applies nor prunes anything. The missing objects of these owners must therefore not count as deleted.
func (s *Side) failedOwners(failures []*repo.Document) map[*Node]bool {
	failed := map[*Node]bool{}
	for _, failure := range failures {
		isOverlay := failure.FailedBuild != "" && !isOwnerBuild(failure.FailedBuild)
		if !isOverlay || failure.Problem.Severity != finding.Error {
			continue
		}

		owners, _ := s.ownersOfFailedBuild(failure)
		for _, owner := range owners {
			failed[owner] = true
		}
	}

	return failed
}

// RemovedVariableSource returns a ConfigMap or Secret that the change removes, although the object's Kustomization
// still requires it in spec.postBuild.substituteFrom. It returns nil if there is none.
//
// Flux fails such a Kustomization, whereas Portcullis builds it with the default values of the variables.
func (n *Node) RemovedVariableSource() *Node {
	if !n.OwnedBy(flux.KindKustomization) || n.Owner.InOtherRevision == nil {
		return nil
	}

	newKustomization := n.ownerInHead()
	oldKustomization := newKustomization.InOtherRevision

	for _, source := range oldKustomization.referencedInputs() {
		isRemoved := source.InOtherRevision == nil
		if isRemoved && newKustomization.requiresInput(source) {
			return source
		}
	}

	return nil
}

// requiresInput reports whether a Flux resource refers to a ConfigMap or Secret without "optional: true".
func (n *Node) requiresInput(source *Node) bool {
	refs := values.MapsAt(n.Object, n.inputListField()...)

	return slices.ContainsFunc(refs, func(ref map[string]any) bool {
		return ref["kind"] == source.GetKind() && ref["name"] == source.ID.Name && ref["optional"] != true
	})
}
