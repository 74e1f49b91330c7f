package changechecks

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// keepRootFixes returns the ways to keep an object that is deleted because its root prunes itself. A root is a
// Kustomization or Application that applies its own manifest, so removing that manifest deletes the root.
func keepRootFixes(root, lost *compare.Node) []finding.Fix {
	keepManifest := finding.Fix{Do: "keep that resource among the manifests that it applies"}

	step := root.OldSpecStep()
	isPruned := func(node *compare.Node) bool {
		inStep := step.Find(node)
		return node.ID != root.ID && inStep != nil && inStep.InOtherRevision == nil
	}

	// A root that an annotation keeps still applies the commit. So the annotation does not help if the commit also
	// removes the object itself, or anything that the root may need, such as its source.
	if isPruned(lost) || slices.ContainsFunc(root.Children(), isPruned) {
		return []finding.Fix{keepManifest}
	}

	protectRoot := fixWithSteps("", keepSettingStep("first deploy", root.KeepSetting()))
	return []finding.Fix{keepManifest, protectRoot}
}

// syncNewOwnerSteps advises a manual sync if an object moves from a deleted Application to another Application.
// The old Application may be deleted last and take all unprotected objects along. An automated sync does not create
// them again for the same commit.
func syncNewOwnerSteps(node *compare.Node, deletion *compare.Deletion) []finding.Step {
	moved := node.AppliedInHead()
	if moved == nil {
		return nil
	}

	oldOwner := node.Owner
	newOwner := moved.Owner
	isOldOwnerRemoved := deletion.Trigger == oldOwner && oldOwner.AppliedInHead() == nil
	bothAreApplications := node.OwnedBy(argocd.KindApplication) && moved.OwnedBy(argocd.KindApplication)
	if !isOldOwnerRemoved || !bothAreApplications || newOwner.ID.Name == "" {
		return nil
	}

	return []finding.Step{{
		Do:   "merge this change, and sync the new owner once " + oldOwner.String() + " is gone:",
		Copy: tools.RetryCommand(newOwner.Unstructured, newOwner.ID.Namespace),
	}}
}

// allowTakeoverSteps advises to remove the sync option with which an Application refuses objects that are still
// tracked by their old owner. It returns nil if the new owner does not have that option.
func allowTakeoverSteps(newOwner *compare.Node) []finding.Step {
	const option = "FailOnSharedResource=true"
	if !argocd.SyncOptions(newOwner.Unstructured).Has(option) {
		return nil
	}

	return []finding.Step{{Do: "remove " + option + " from " + newOwner.String()}}
}

// isDeletedWithOwner reports whether a commit that only removes an owner would delete an object of the base.
// The owner has to be pruned, and its deletion has to cascade through every resource in between.
func isDeletedWithOwner(node, owner *compare.Node) bool {
	for current := node; current != owner; current = current.Owner {
		if current == nil || !current.DeleteRule().Cascades {
			return false
		}
	}

	return owner.Owner != nil && owner.DeleteRule().Prunes
}
