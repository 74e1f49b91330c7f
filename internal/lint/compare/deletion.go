package compare

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// Deletion says why an object of the base is deleted from the cluster.
type Deletion struct {
	// Trigger is the outermost object that goes: the object itself, or a resource that takes it along.
	Trigger *Node
	// ReinstallField is the field of the trigger that makes Flux uninstall its release.
	ReinstallField string
	// Certainty names the conditions that would prevent the deletion.
	Certainty Certainty
	// Manual says that only a manual sync deletes it.
	Manual bool
	// Keep is the setting that prevents it.
	Keep KeepSetting
	// orphans says that Kubernetes leaves what has an owner reference to the trigger.
	orphans bool
}

// Deletion returns nil for an object that stays. One that is deleted may be created again afterwards.
// Annotations count as the base has them, because appliers read them from the live object.
func (n *Node) Deletion() *Deletion {
	if n.Role != deploy.Regular || !n.IsKnownInBothRevisions() || n.mayStay {
		return nil
	}
	if n.AppliesItself() {
		return n.selfPruning()
	}
	if n.Owner == nil {
		return cmp.Or(n.chartPruning(), n.pruneDeletion(nil))
	}
	if d := n.cascadeDeletion(); d != nil {
		return d
	}

	next := n.Owner.InOtherRevision
	if next == nil || n.Owner.IsNeverUpdated() {
		return nil
	}
	if field := n.Release.ReinstallField(); field != "" && n.DeleteRule().Prunes {
		return &Deletion{
			Trigger:        n.Owner,
			ReinstallField: field,
			Keep:           n.KeepSetting(),
			Certainty:      CertainUnless(next.suspendedCondition(), next.suspendedOwnerCondition()),
		}
	}

	return n.pruneDeletion(next)
}

// cascadeDeletion returns the deletion of an object together with its owner.
func (n *Node) cascadeDeletion() *Deletion {
	rule := n.DeleteRule()
	if !rule.Cascades {
		return nil
	}

	d := n.Owner.Deletion()
	if d == nil {
		return nil
	}

	direct := d.Trigger == n.Owner
	if direct && d.orphans && n.OwnedBy(argocd.KindApplicationSet) {
		return nil
	}
	if direct || !d.Keep.Exists() || n.Owner.keptWithOtherFiles() {
		d.Keep = n.KeepSetting()
	}
	if rule.CascadeRaces {
		d.Certainty.Race = cmp.Or(d.Certainty.Race, n.Owner.String()+" releases "+n.String()+" first")
	}
	if updated := n.Owner.OldSpecStep().UpdatedNode(n); updated != nil && !updated.DeleteRule().Cascades {
		d.Certainty.Race = cmp.Or(d.Certainty.Race, n.Owner.String()+" applies the new setting that keeps it first")
	}

	h, moves := HandoverOf(n)
	if moves && h.receivedAtOnce() && h.NewOwner.ID != n.Owner.ID { // A copy of the owner goes with it.
		d.Certainty.Race = cmp.Or(d.Certainty.Race, h.RequiredOrder())
	}

	return d
}

// pruneDeletion returns the deletion of an object that its owner no longer has. Next is that owner in the
// new revision, or nil.
func (n *Node) pruneDeletion(next *Node) *Deletion {
	rule := n.DeleteRuleOf(next)
	if !rule.Prunes || n.keepsOwner(next) {
		return nil
	}
	if next != nil && next.Kind == argocd.KindApplication && next.TargetServer() != n.Owner.TargetServer() {
		return nil // It now looks at another cluster only. Another kubeConfig of Flux is more often for the same one.
	}

	heir := n.AppliedInHead()
	if next != nil && heir != nil && heir.Owner.renderedSelf() == next {
		return nil // A root chart goes on without the file that first installed it.
	}

	d := &Deletion{
		Trigger:   n,
		Certainty: CertainUnless(rule.PruneUnless, next.suspendedCondition()),
		Manual:    rule.Manual,
		Keep:      n.KeepSetting(),
		orphans:   rule.Orphans,
	}
	if h, moves := HandoverOf(n); moves {
		if h.IsSafe() {
			return nil
		}
		d.Certainty.Race = h.RequiredOrder()
	} else if heir != nil && !n.IsAppliedByHelm() {
		if heir.Owner == next {
			return nil
		}
		d.Certainty.Unless = cmp.Or(d.Certainty.Unless, heir.Owner.String()+" takes it over first")
	}

	early := n.Owner.OldSpecStep()
	if !early.drops(n) {
		d.Certainty.Unless = cmp.Or(d.Certainty.Unless, next.suspendedOwnerCondition())
	} else if n.OwnedBy(flux.KindKustomization) && !n.DeleteRule().Prunes {
		// This is no Race: the other order has not been seen with Flux.
		d.Certainty.Unless = cmp.Or(
			d.Certainty.Unless,
			n.Owner.String()+" first applies this commit with its old spec, which does not prune",
		)
	}
	if updated := early.UpdatedNode(n); updated != nil && !updated.DeleteRuleOf(next).Prunes {
		d.Certainty.Race = cmp.Or(d.Certainty.Race, n.Owner.String()+" applies the new setting that keeps it first")
	}

	return d
}

// keepsOwner reports whether the new revision has the object with the same owner, as far as that is known.
func (n *Node) keepsOwner(next *Node) bool {
	if n.InOtherRevision == nil {
		return false
	}
	return n.InOtherRevision.Owner == next || !n.HasKnownTool() || n.stillBuiltBy(next)
}

// suspendedCondition returns a condition for a resource of Flux that applies nothing for now. The node may be nil.
func (n *Node) suspendedCondition() string {
	if n != nil && flux.IsOwner(n.Kind) && flux.IsSuspended(n.Unstructured) {
		return n.String() + " stays suspended"
	}
	return ""
}

// suspendedOwnerCondition returns a condition for a resource whose new spec waits in a suspended owner. The node may be nil.
func (n *Node) suspendedOwnerCondition() string {
	for at := n; at != nil && at.SpecChanged(); at = at.Owner {
		if unless := at.Owner.suspendedCondition(); unless != "" && at.Owner.InOtherRevision.suspendedCondition() != "" {
			return unless
		}
	}
	return ""
}

// AppliedInHead returns the object as another resource of the new revision applies it.
func (n *Node) AppliedInHead() *Node {
	for _, other := range n.Side.Other.NodesByID[n.ID] {
		sameCluster := other == n.InOtherRevision || other.Cluster() == n.Cluster()
		if other.Owner != nil && sameCluster && other.APIServer().name == n.APIServer().name && !n.hasTwin(other) {
			return other
		}
	}
	return nil
}

// ReplacementResource returns the new resource that applies what a removed one did, or that has its place in the file.
func (n *Node) ReplacementResource() *Node {
	for _, child := range n.Children() {
		if heir := child.AppliedInHead(); heir != nil && heir.Owner.InOtherRevision == nil {
			return heir.Owner
		}
	}
	place := n.Entry.Document.Position("kind")
	for _, other := range n.Side.Other.Nodes {
		isNew := other.InOtherRevision == nil && other.IsCompared()
		if isNew && other.Kind == n.Kind && other.Cluster() == n.Cluster() &&
			other.Entry.Document.Position("kind") == place {
			return other
		}
	}
	return nil
}

// HoldsData reports whether data is lost if the object is deleted.
func (n *Node) HoldsData() bool {
	undeletable := n.Kind == deploy.KindNamespace && IsSystemNamespace(n.ID.Name)
	if n.Role != deploy.Regular || undeletable {
		return false
	}
	holds := func() bool { return hazard.DescribeData(n.Unstructured) != "" }
	if n.Side == nil {
		return holds()
	}
	return n.Side.holdData.Get(n.Unstructured, holds)
}

// IsSystemNamespace reports whether every cluster has a namespace. The API server refuses to delete those.
func IsSystemNamespace(name string) bool {
	return slices.Contains([]string{"default", "kube-system", "kube-public"}, name)
}

// IsOrphaned reports whether a resource of the base is removed from the repository, and nothing
// deletes it from the cluster.
func (n *Node) IsOrphaned() bool {
	applies := n.Kind == flux.KindKustomization || n.Kind == argocd.KindApplication
	return applies && !n.mayStay && n.Owner != nil && n.AppliedInHead() == nil && n.Deletion() == nil
}
