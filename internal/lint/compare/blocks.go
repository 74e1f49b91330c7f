package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
)

// RefusedObject is an object of the head revision that the running cluster does not accept.
//
// The refusal fails the object's owner, such as its Kustomization, and blocks every owner that depends on that owner.
// The methods of RefusedObject tell which other parts of the change therefore never reach the cluster.
type RefusedObject struct {
	*Node
	// UnknownKind is true if the API server does not serve the object's kind or version. A controller can notice that
	// before it applies anything.
	UnknownKind bool
}

// BlocksDeletion reports whether the refusal prevents a deletion.
func (r RefusedObject) BlocksDeletion(deletion *Deletion) bool {
	if deletion.ReinstallField != "" {
		// Flux uninstalls the release only after the new HelmRelease has been applied.
		return r.BlockedNode(deletion.Trigger.InOtherRevision) != nil
	}

	return r.BlockedNode(deletion.Trigger) != nil
}

// BlockedNode checks whether the refusal keeps a head object from being applied, or a base object from being pruned.
// It returns the blocked node, which is the target itself or a resource whose update the target needs.
// It returns nil if the target changes despite the refusal.
func (r RefusedObject) BlockedNode(target *Node) *Node {
	if r.Owner == nil {
		return nil
	}

	current := target
	for depth := 0; current != nil && depth < maxOwners; depth++ {
		owner := current.ownerInHead()
		if owner == nil {
			return nil
		}

		hasSameOwner := owner == r.Owner
		ownerFailsFirst := hasSameOwner && r.failsOwnerBefore(current)
		if ownerFailsFirst || r.isAwaitedBy(owner) {
			return current
		}
		if hasSameOwner {
			return nil
		}

		current = current.requiredUpdate()
	}

	return nil
}

// ownerInHead returns the head revision of the object's owner, or nil. The object may be of either revision.
func (n *Node) ownerInHead() *Node {
	if n.Side.IsBase && n.Owner != nil {
		return n.Owner.InOtherRevision
	}

	return n.Owner
}

// isAwaitedBy reports whether a head owner waits for the owner of the refused object. An existing owner must wait in
// the base too, because it can read the commit with its old spec.
func (r RefusedObject) isAwaitedBy(owner *Node) bool {
	oldOwner := owner.InOtherRevision
	if oldOwner != nil && !r.Owner.InOtherRevision.finishesBefore(oldOwner) {
		return false
	}

	return r.Owner.finishesBefore(owner)
}

// failsOwnerBefore reports whether the refused object fails its owner before that owner applies or prunes a sibling.
func (r RefusedObject) failsOwnerBefore(sibling *Node) bool {
	if sibling.Side.IsBase {
		// Only Argo CD can prune before it applies.
		return !r.OwnedBy(argocd.KindApplication) || argocd.PrunesLast(r.Owner.Unstructured, sibling.Unstructured)
	}

	objects := []deploy.Object{r.DeployObject(), sibling.DeployObject()}
	stages := r.toolOf(r.Owner).Stages(objects).Stages

	failingStage := slices.IndexFunc(stages, func(stage deploy.Stage) bool {
		kindLookupFails := r.UnknownKind && containsNode(stage.Resolved, r.Node)
		return containsNode(stage.Objects, r.Node) || kindLookupFails
	})
	siblingStage := slices.IndexFunc(stages, func(stage deploy.Stage) bool {
		return containsNode(stage.Objects, sibling)
	})
	if failingStage < 0 || siblingStage < failingStage {
		return false
	}

	return siblingStage > failingStage || stages[failingStage].Atomic
}

func containsNode(objects []deploy.Object, n *Node) bool {
	return slices.ContainsFunc(objects, func(o deploy.Object) bool { return o.Unstructured == n.Unstructured })
}

// requiredUpdate returns the head resource that must be applied before the object can change, such as a HelmRelease
// with new inline values. It returns nil if the files of the commit alone may change the object.
func (n *Node) requiredUpdate() *Node {
	owner := n.ownerInHead()
	if owner.InOtherRevision == nil {
		return owner
	}

	release := owner.OnlyRelease()
	if n.Release == nil || release == nil || release.Chart == nil {
		return nil
	}

	oldRelease := release.InOtherRevision
	if oldRelease == nil || oldRelease.Chart == nil {
		return nil
	}

	_, isChartInGit := release.ChartFolder()
	chartSource := owner.ChartSource()
	chartChanged := release.Chart.Digest != oldRelease.Chart.Digest
	hasOnlyInlineValues := owner.ValueAt("spec", "valuesFrom") == nil && len(release.Effective.Files()) == 0

	switch {
	case chartChanged && isChartInGit:
		return nil
	case chartChanged && chartSource != nil && chartSource.SpecChanged():
		return chartSource
	case owner.SpecChanged() && (chartChanged || hasOnlyInlineValues):
		return owner
	default:
		return nil
	}
}
