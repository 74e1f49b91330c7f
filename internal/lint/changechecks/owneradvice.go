package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// keepRootFixes returns the advice for an object of the base that goes with a root which prunes itself.
// A root that a setting keeps still applies the commit, so the setting is offered only if that
// prunes neither the object nor anything that the root may need, such as its source.
func keepRootFixes(root, n *compare.Node) []finding.Fix {
	keepManifest := finding.Fix{Do: "keep that resource among the manifests that it applies"}
	step := root.OldSpecStep()
	pruned := func(other *compare.Node) bool {
		found := step.Find(other)
		return other.ID != root.ID && found != nil && found.InOtherRevision == nil
	}
	if pruned(n) || slices.ContainsFunc(root.Children(), pruned) {
		return []finding.Fix{keepManifest}
	}
	return []finding.Fix{keepManifest, fixWithSteps("", keepStep("first deploy", root.KeepSetting()))}
}

// syncNewOwnerSteps returns the further step for an object that another Application takes over from a
// deleted one. The deletion may come last and take all other objects, which an automated sync does
// not create again for the same commit.
func syncNewOwnerSteps(n *compare.Node, d *compare.Deletion) []finding.Step {
	heir := n.AppliedInHead()
	if heir == nil || d.Trigger != n.Owner || d.Trigger.AppliedInHead() != nil {
		return nil
	}
	if !n.OwnedBy(argocd.KindApplication) || !heir.OwnedBy(argocd.KindApplication) || heir.Owner.ID.Name == "" {
		return nil
	}

	return []finding.Step{{
		Do:   "merge this change, and sync the new owner once " + n.Owner.String() + " is gone:",
		Copy: tools.RetryCommand(heir.Owner.Unstructured, heir.Owner.ID.Namespace),
	}}
}

// allowTakeoverSteps returns the further step for a receiver that refuses an object as long as it has the
// mark of its old owner.
func allowTakeoverSteps(receiver *compare.Node) []finding.Step {
	const option = "FailOnSharedResource=true"
	if !argocd.SyncOptions(receiver.Unstructured).Has(option) {
		return nil
	}
	return []finding.Step{{Do: "remove " + option + " from " + receiver.String()}}
}

// isDeletedWithOwner reports whether removing nothing but one of its owners from the repository deletes an object of the base.
func isDeletedWithOwner(n, owner *compare.Node) bool {
	for at := n; at != owner; at = at.Owner {
		if at == nil || !at.DeleteRule().Cascades {
			return false
		}
	}
	return owner.Owner != nil && owner.DeleteRule().Prunes
}
