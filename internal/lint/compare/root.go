package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// IsRoot reports whether no other resource of the repository applies this resource.
//
// Roots need their own deletion rules, because many of them apply themselves. For example, the Kustomization
// flux-system prunes itself, and with it the whole cluster, once its own folder no longer lists it.
func (n *Node) IsRoot() bool {
	if n.Implied {
		return false
	}

	return n.Owner == nil || n.Owner.selfManagingApplication() == n
}

// AppliesItself reports whether a resource is a part of its own build, as the Kustomization flux-system is.
func (n *Node) AppliesItself() bool {
	applier := n.Entry.Document.AppliedBy()
	if applier == nil || n.Implied || n.Release != nil || !tools.IsOwner(n.Kind) {
		return false
	}

	applierID := lint.Identify(applier.Object)
	if applierID.Namespace == "" {
		applierID.Namespace = n.ID.Namespace
	}

	return applierID == n.ID
}

// stopsApplyingItself reports whether a base root applies itself, and is missing from its own build in the head.
func (n *Node) stopsApplyingItself() bool {
	appliesItselfInHead := n.InOtherRevision != nil && n.InOtherRevision.AppliesItself()

	return n.AppliesItself() && !appliesItselfInHead
}

// selfPruneDeletion returns the deletion of a base root that leaves its own build, or nil. The old spec decides whether
// the root prunes, because it never gets the new spec.
func (n *Node) selfPruneDeletion() *Deletion {
	rule := n.DeleteRule()
	step := n.OldSpecStep()

	leavesOwnBuild := n.stopsApplyingItself() || step.missesOwnFile()
	if !leavesOwnBuild || !rule.Prunes || n.ofDroppedCopy {
		return nil
	}

	// A root whose folder is gone, or whose build fails, prunes nothing.
	if !n.Side.Other.hasFilesIn(n.sourcePath()) || step.hasFailedBuild() {
		return nil
	}

	deletion := &Deletion{
		Trigger:   n,
		Certainty: CertainUnless(rule.PruneUnless, n.suspendedCondition()),
		Manual:    rule.Manual,
		Keep:      n.KeepSetting(),
	}
	if newOwner := n.findNewOwnerOfRoot(); newOwner != nil {
		deletion.addUnless(newOwner.String() + " takes it over first")
	}

	return deletion
}

// findNewOwnerOfRoot returns the head resource that applies a former root, or nil. That may be a FluxInstance, through
// which the Flux operator creates the root.
func (n *Node) findNewOwnerOfRoot() *Node {
	// An owner with the same ID is a copy of the root, and takes nothing over.
	headRoot := n.AppliedInHead()
	if headRoot != nil && headRoot.Owner.ID != n.ID {
		return headRoot.Owner
	}

	for _, candidate := range n.Side.Other.Nodes {
		isSyncingInstance := candidate.Kind == flux.KindInstance && candidate.ValueAt("spec", "sync") != nil
		if isSyncingInstance && candidate.SharesAPIServer(n) {
			return candidate
		}
	}

	return nil
}

// missesOwnFile reports whether a root no longer finds itself when it builds the commit with its old spec. That build
// has neither the file that now holds the root, nor a copy of the root. It is false for a nil step.
func (s *Step) missesOwnFile() bool {
	if s == nil {
		return false
	}

	snapshot := s.Comparison.Head.Snapshot
	newFile := s.Applier.InOtherRevision.Entry.Document.Position("kind").File
	buildsObjects := len(s.rebuiltApplier().Children()) > 0

	return buildsObjects && !snapshot.IsConsumedByBuild(newFile) && !snapshot.HasReapplied()
}

// PrunesOwnSource returns the source, such as a GitRepository, that a root prunes with its old spec although its new
// spec needs it. It returns nil if there is none, or if the step is nil.
func (s *Step) PrunesOwnSource() *Node {
	if s == nil || s.Applier.InOtherRevision == nil || s.BreaksBuild() || s.hasFailedBuild() {
		return nil
	}

	newRoot := s.Applier.InOtherRevision
	newSource := newRoot.Source()
	if newSource == nil || !newRoot.AppliesItself() {
		return nil
	}

	oldSource := newSource.InOtherRevision
	isAppliedByRoot := oldSource != nil && oldSource.Owner == s.Applier
	if isAppliedByRoot && s.drops(oldSource) && oldSource.DeleteRule().Prunes {
		return oldSource
	}

	return nil
}

// selfManagingApplication returns the Application that a root chart renders in order to install itself, or nil.
// After the first install, that Application applies the chart.
func (n *Node) selfManagingApplication() *Node {
	if n.Owner != nil {
		return nil
	}

	for _, release := range n.Releases {
		if release.selfInstaller != nil {
			return release.selfInstaller
		}
	}

	return nil
}

// findSelfInstaller returns the rendered Application that installs the release's own chart, or nil.
func (r *ReleaseNode) findSelfInstaller() *Node {
	for _, child := range r.Objects {
		if child.Kind != argocd.KindApplication {
			continue
		}
		if child.ID == r.Resource.ID || child.sourcePath() == r.Resource.Entry.Document.ChartFolder {
			return child
		}
	}

	return nil
}

// rootChartDeletion returns the deletion of a root chart that no longer renders its selfManagingApplication, or nil.
func (n *Node) rootChartDeletion() *Deletion {
	application := n.selfManagingApplication()
	if application == nil || n.InOtherRevision == nil {
		return nil
	}

	isRemoved := application.InOtherRevision == nil && application.IsKnownInBothRevisions()
	if !isRemoved {
		return nil
	}

	rule := application.DeleteRule()
	if !rule.Prunes {
		return nil
	}

	return &Deletion{
		Trigger:   application,
		Certainty: CertainUnless(rule.PruneUnless),
		Manual:    rule.Manual,
		Keep:      application.KeepSetting(),
	}
}

// markDroppedCopies marks the base roots for which isDroppedCopy is true, and all objects below them.
func (s *Side) markDroppedCopies() {
	for _, n := range s.Nodes {
		n.ofDroppedCopy = n.isDroppedCopy()
	}

	for _, n := range s.Nodes {
		for owner := range n.Owner.SelfAndOwners() {
			if owner.ofDroppedCopy {
				n.ofDroppedCopy = true
			}
		}
	}
}

// isDroppedCopy reports whether a base root is a copy of another cluster's bootstrap file, and the change deletes the
// copy or points it elsewhere. A Flux that started from the copy follows the original's folder, and never sees that
// edit. So only the original's cluster is compared.
func (n *Node) isDroppedCopy() bool {
	if n.Kind != flux.KindKustomization || !n.AppliesItself() || n.staysRootOf(n.Cluster()) {
		return false
	}

	return slices.ContainsFunc(n.Side.NodesByID[n.ID], func(original *Node) bool {
		return original.isRootOfFolder(n.sourcePath()) && n.staysRootOf(original.Cluster())
	})
}

// staysRootOf reports whether a cluster of the head has a root with the ID and the folder of this base root.
func (n *Node) staysRootOf(cluster string) bool {
	return slices.ContainsFunc(n.Side.Other.NodesByID[n.ID], func(headRoot *Node) bool {
		return headRoot.Cluster() == cluster && headRoot.isRootOfFolder(n.sourcePath())
	})
}

func (n *Node) isRootOfFolder(folder string) bool {
	return n.AppliesItself() && n.sourcePath() == folder
}
