package compare

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// Deletion explains why the change deletes an object of the base revision from the cluster.
//
// The owner of an object is the Kustomization, HelmRelease or Application that applies it. An object is deleted when
// its owner prunes it, when its owner is deleted, or when Flux reinstalls its Helm release.
type Deletion struct {
	// Trigger is the outermost object that is deleted or reinstalled: the object itself, or one of its owners.
	Trigger *Node
	// ReinstallField is the changed field of the Trigger that makes Flux uninstall its release, if any.
	ReinstallField string
	// Certainty names the conditions that would prevent the deletion.
	Certainty Certainty
	// Manual is true if a person has to start or confirm the deletion.
	Manual bool
	// Keep is the setting that would prevent the deletion.
	Keep KeepSetting
	// orphans is true if Kubernetes keeps the objects that have an owner reference to the Trigger.
	orphans bool
}

// Deletion returns why the change deletes a base object, or nil if the object stays. A deleted object may be created
// again afterwards. The annotations of the base decide, because controllers read them from the live object.
func (n *Node) Deletion() *Deletion {
	if n.Role != deploy.Regular || !n.IsKnownInBothRevisions() || n.mayStay {
		return nil
	}
	if n.AppliesItself() {
		return n.selfPruneDeletion()
	}
	if n.Owner == nil {
		return cmp.Or(n.rootChartDeletion(), n.pruneDeletion(nil))
	}
	if deletion := n.cascadeDeletion(); deletion != nil {
		return deletion
	}

	headOwner := n.Owner.InOtherRevision
	if headOwner == nil || n.Owner.IsNeverUpdated() {
		return nil
	}

	if field := n.Release.ReinstallField(); field != "" && n.DeleteRule().Prunes {
		return &Deletion{
			Trigger:        n.Owner,
			ReinstallField: field,
			Keep:           n.KeepSetting(),
			Certainty:      CertainUnless(headOwner.suspendedCondition(), headOwner.suspendedOwnerCondition()),
		}
	}

	return n.pruneDeletion(headOwner)
}

// OrphansDependentsOf reports whether Kubernetes keeps the objects that have an owner reference to a deleted object.
func (d *Deletion) OrphansDependentsOf(deleted *Node) bool { return d.orphans && d.Trigger == deleted }

// addUnless records a fact outside the files that would prevent the deletion. The first recorded fact is kept.
func (d *Deletion) addUnless(condition string) {
	d.Certainty = d.Certainty.Merge(Certainty{Unless: condition})
}

// addRace records an order of the controllers that would prevent the deletion. The first recorded order is kept.
func (d *Deletion) addRace(order string) {
	d.Certainty = d.Certainty.Merge(Certainty{Race: order})
}

// cascadeDeletion returns the deletion of an object together with its owner, or nil.
func (n *Node) cascadeDeletion() *Deletion {
	rule := n.DeleteRule()
	if !rule.Cascades {
		return nil
	}

	deletion := n.Owner.Deletion()
	if deletion == nil {
		return nil
	}

	isOwnerTrigger := deletion.Trigger == n.Owner
	if deletion.OrphansDependentsOf(n.Owner) && n.OwnedBy(argocd.KindApplicationSet) {
		return nil
	}

	// Advise a setting on the object itself, unless keeping an owner below the trigger would save it too.
	if isOwnerTrigger || !deletion.Keep.Exists() || n.Owner.readsChangedFilesIfKept() {
		deletion.Keep = n.KeepSetting()
	}

	if rule.CascadeRaces {
		deletion.addRace(n.Owner.String() + " releases " + n.String() + " first")
	}

	// The owner may still apply the commit before it is deleted.
	updated := n.Owner.OldSpecStep().UpdatedNode(n)
	if updated != nil && !updated.DeleteRule().Cascades {
		deletion.addRace(n.Owner.String() + " applies the new setting that keeps it first")
	}

	// A new owner with the same ID is a copy of the old owner, and is deleted with it.
	handover, hasNewOwner := HandoverOf(n)
	if hasNewOwner && handover.isReceivedAtOnce() && handover.NewOwner.ID != n.Owner.ID {
		deletion.addRace(handover.RequiredOrder())
	}

	return deletion
}

// pruneDeletion returns the deletion of an object that its owner no longer applies, or nil.
// headOwner is that owner in the head revision. It is nil if the object has no known owner.
func (n *Node) pruneDeletion(headOwner *Node) *Deletion {
	rule := n.DeleteRuleOf(headOwner)
	if !rule.Prunes || n.keepsOwner(headOwner) {
		return nil
	}

	// An Application with a new destination no longer looks at the old cluster. Flux is treated differently, because a
	// new kubeConfig more often leads to the same cluster.
	isApplication := headOwner != nil && headOwner.Kind == argocd.KindApplication
	if isApplication && headOwner.TargetServer() != n.Owner.TargetServer() {
		return nil
	}

	// A chart that renders its own Application keeps running without the file that first installed it.
	headObject := n.AppliedInHead()
	if headOwner != nil && headObject != nil && headObject.Owner.selfManagingApplication() == headOwner {
		return nil
	}

	deletion := &Deletion{
		Trigger:   n,
		Certainty: CertainUnless(rule.PruneUnless, headOwner.suspendedCondition()),
		Manual:    rule.Manual,
		Keep:      n.KeepSetting(),
		orphans:   rule.Orphans,
	}

	if handover, hasNewOwner := HandoverOf(n); hasNewOwner {
		if handover.IsSafe() {
			return nil
		}
		deletion.addRace(handover.RequiredOrder())
	} else if headObject != nil && !n.IsAppliedByHelm() {
		if headObject.Owner == headOwner {
			return nil
		}
		deletion.addUnless(headObject.Owner.String() + " takes it over first")
	}

	deletion.addOldSpecConditions(n, headOwner)

	return deletion
}

// addOldSpecConditions records how an object can escape pruning while its owner reads the commit with the old spec.
func (d *Deletion) addOldSpecConditions(n, headOwner *Node) {
	step := n.Owner.OldSpecStep()
	if !step.drops(n) {
		d.addUnless(headOwner.suspendedOwnerCondition())
	} else if n.OwnedBy(flux.KindKustomization) && !n.DeleteRule().Prunes {
		// This does not count as a race, because the other order has not been observed with Flux.
		condition := n.Owner.String() + " first applies this commit with its old spec, which does not prune"
		d.Certainty = d.Certainty.Merge(UnlikelyIf(condition))
	}

	updated := step.UpdatedNode(n)
	if updated != nil && !updated.DeleteRuleOf(headOwner).Prunes {
		d.addRace(n.Owner.String() + " applies the new setting that keeps it first")
	}
}

// suspendedCondition returns the clause "... stays suspended" for a suspended Flux resource.
// It returns "" for any other node, and for nil.
func (n *Node) suspendedCondition() string {
	if n != nil && flux.IsOwner(n.Kind) && flux.IsSuspended(n.Unstructured) {
		return n.String() + " stays suspended"
	}

	return ""
}

// suspendedOwnerCondition returns the suspendedCondition of an owner that is suspended in both revisions, and so does
// not deliver the resource's new spec. It returns "" if there is no such owner, or if n is nil.
func (n *Node) suspendedOwnerCondition() string {
	for current := n; current != nil && current.SpecChanged(); current = current.Owner {
		condition := current.Owner.suspendedCondition()
		if condition != "" && current.Owner.InOtherRevision.suspendedCondition() != "" {
			return condition
		}
	}

	return ""
}

// AppliedInHead returns the head object that has the ID, cluster and API server of a base object, and that an owner
// applies. That may be the same owner as in the base. It returns nil if there is no such object.
func (n *Node) AppliedInHead() *Node {
	for _, candidate := range n.Side.Other.NodesByID[n.ID] {
		isSameCluster := candidate == n.InOtherRevision || candidate.Cluster() == n.Cluster()
		if candidate.Owner == nil || !isSameCluster {
			continue
		}

		if candidate.APIServer().name == n.APIServer().name && !n.hasTwinInOtherCluster(candidate) {
			return candidate
		}
	}

	return nil
}

// ReplacementResource returns the added resource that replaces a removed resource, as after a rename, or nil.
// The replacement applies one of the same objects, or else has the same kind and position in the file.
func (n *Node) ReplacementResource() *Node {
	return n.Side.replacementCache.Get(n, n.findReplacementResource)
}

func (n *Node) findReplacementResource() *Node {
	for _, child := range n.Children() {
		headChild := child.AppliedInHead()
		if headChild != nil && headChild.Owner.InOtherRevision == nil {
			return headChild.Owner
		}
	}

	position := n.Entry.Document.Position("kind")
	for _, candidate := range n.Side.Other.Nodes {
		isAdded := candidate.InOtherRevision == nil && candidate.IsCompared()
		if !isAdded || candidate.Kind != n.Kind || candidate.Cluster() != n.Cluster() {
			continue
		}

		if candidate.Entry.Document.Position("kind") == position {
			return candidate
		}
	}

	return nil
}

// HoldsData reports whether data is lost if the object is deleted.
func (n *Node) HoldsData() bool {
	isUndeletable := n.Kind == deploy.KindNamespace && IsSystemNamespace(n.ID.Name)
	if n.Role != deploy.Regular || isUndeletable {
		return false
	}

	holdsData := func() bool { return hazard.DescribeData(n.Unstructured) != "" }
	if n.Side == nil {
		return holdsData()
	}

	return n.Side.holdsDataCache.Get(n.Unstructured, holdsData)
}

// IsSystemNamespace reports whether a namespace exists in every cluster, and the API server refuses to delete it.
func IsSystemNamespace(name string) bool {
	return slices.Contains([]string{"default", "kube-system", "kube-public"}, name)
}

// IsOrphaned reports whether a Kustomization or Application of the base is removed from the repository, but keeps
// running because nothing deletes it from the cluster.
func (n *Node) IsOrphaned() bool {
	if n.Kind != flux.KindKustomization && n.Kind != argocd.KindApplication {
		return false
	}

	isRemoved := !n.mayStay && n.Owner != nil && n.AppliedInHead() == nil

	return isRemoved && n.Deletion() == nil
}
