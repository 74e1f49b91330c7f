package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// failedOwners returns the resources whose builds certainly fail for some problems. They apply and
// prune nothing, although the build here may have gone on without a part.
func (s *Side) failedOwners(problems []*repo.Document) map[*Node]bool {
	out := map[*Node]bool{}
	for _, d := range problems {
		if d.Problem.Severity != finding.Error || d.FailedBuild == "" || namesOwner(d.FailedBuild) {
			continue
		}
		owners, _ := s.ownersOf(d)
		for _, owner := range owners {
			out[owner] = owner != nil
		}
	}
	return out
}

// RemovedVariableSource returns a ConfigMap or Secret that the change removes, and without which the
// Kustomization of an object does not build, or nil. Flux fails in that case, although our build
// goes on with the default values of the variables.
func (n *Node) RemovedVariableSource() *Node {
	if !n.OwnedBy(flux.KindKustomization) || n.Owner.InOtherRevision == nil {
		return nil
	}

	before := n.Owner
	after := n.Owner.InOtherRevision
	if !n.Side.IsBase {
		before, after = after, before
	}

	for _, source := range before.referencedInputs(before.inputListField()...) {
		required := func(ref map[string]any) bool {
			return ref["kind"] == source.GetKind() && ref["name"] == source.ID.Name && ref["optional"] != true
		}
		if source.InOtherRevision == nil &&
			slices.ContainsFunc(values.MapsAt(after.Object, after.inputListField()...), required) {
			return source
		}
	}

	return nil
}
