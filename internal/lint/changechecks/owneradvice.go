package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// keepRoot returns the advice for an object of the base that goes with a root which prunes itself. A root that a setting keeps still
// applies the commit, so the setting is offered only if that prunes neither the object nor anything that the root may need, such
// as its source.
func keepRoot(root, n *compare.Node) string {
	const remedy = "keep that resource among the manifests that it applies"
	step := root.OldSpec()
	pruned := func(other *compare.Node) bool {
		found := step.Find(other)
		return other.ID != root.ID && found != nil && found.Counterpart == nil
	}
	if pruned(n) || slices.ContainsFunc(root.Children(), pruned) {
		return remedy
	}
	return remedy + ", or first deploy " + root.KeepSetting()
}

// syncOfHeir returns the rest of the advice for an object that another Application takes over from a deleted one. The deletion may
// come last and take all other objects, which an automated sync does not create again for the same commit.
func syncOfHeir(n *compare.Node, d *compare.Deletion) string {
	heir := n.Heir()
	if heir == nil || d.Trigger != n.Owner || d.Trigger.Heir() != nil {
		return ""
	}
	if !n.OwnedBy(argocd.KindApplication) || !heir.OwnedBy(argocd.KindApplication) || heir.Owner.ID.Name == "" {
		return ""
	}
	return ", and " + run([]string{tools.RetryCommand(heir.Owner.Unstructured, heir.Owner.ID.Namespace)}) + " once " + n.Owner.String() + " is gone"
}

// letTakeOver returns the rest of the advice for a receiver that refuses an object as long as it has the mark of its old owner.
func letTakeOver(receiver *compare.Node) string {
	const option = "FailOnSharedResource=true"
	if !argocd.SyncOptions(receiver.Unstructured).Has(option) {
		return ""
	}
	return ", and remove " + option + " from " + receiver.String()
}

// goesWith reports whether removing nothing but one of its owners from the repository deletes an object of the base.
func goesWith(n, owner *compare.Node) bool {
	for at := n; at != owner; at = at.Owner {
		if at == nil || !at.Delete().Cascades {
			return false
		}
	}
	return owner.Owner != nil && owner.Delete().Prunes
}
