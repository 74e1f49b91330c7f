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
	// Reinstall is the field of the trigger that makes Flux uninstall its release.
	Reinstall string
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
	if n.Role != deploy.Regular || !n.Known() || n.mayStay {
		return nil
	}
	if n.AppliesItself() {
		return n.selfPruning()
	}
	if n.Owner == nil {
		return cmp.Or(n.chartPruning(), n.pruning(nil))
	}
	if d := n.cascade(); d != nil {
		return d
	}

	next := n.Owner.Counterpart
	if next == nil || n.Owner.NeverUpdated() {
		return nil
	}
	if field := n.Release.ReinstalledFor(); field != "" && n.Delete().Prunes {
		return &Deletion{
			Trigger:   n.Owner,
			Reinstall: field,
			Keep:      n.KeepSetting(),
			Certainty: CertainUnless(next.suspension(), next.heldBack()),
		}
	}

	return n.pruning(next)
}

// cascade returns the deletion of an object together with its owner.
func (n *Node) cascade() *Deletion {
	rule := n.Delete()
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
	if updated := n.Owner.OldSpec().Applied(n); updated != nil && !updated.Delete().Cascades {
		d.Certainty.Race = cmp.Or(d.Certainty.Race, n.Owner.String()+" applies the new setting that keeps it first")
	}

	h, moves := HandoverOf(n)
	if moves && h.receivedAtOnce() && h.Receiver.ID != n.Owner.ID { // A copy of the owner goes with it.
		d.Certainty.Race = cmp.Or(d.Certainty.Race, h.Race())
	}

	return d
}

// pruning returns the deletion of an object that its owner no longer has. Next is that owner in the
// new revision, or nil.
func (n *Node) pruning(next *Node) *Deletion {
	rule := n.DeleteBy(next)
	if !rule.Prunes || n.staysWith(next) {
		return nil
	}
	if next != nil && next.Kind == argocd.KindApplication && next.Target() != n.Owner.Target() {
		return nil // It now looks at another cluster only. Another kubeConfig of Flux is more often for the same one.
	}

	heir := n.Heir()
	if next != nil && heir != nil && heir.Owner.renderedSelf() == next {
		return nil // A root chart goes on without the file that first installed it.
	}

	d := &Deletion{
		Trigger:   n,
		Certainty: CertainUnless(rule.PruneUnless, next.suspension()),
		Manual:    rule.Manual,
		Keep:      n.KeepSetting(),
		orphans:   rule.Orphans,
	}
	if h, moves := HandoverOf(n); moves {
		if h.Safe() {
			return nil
		}
		d.Certainty.Race = h.Race()
	} else if heir != nil && !n.OfHelmRelease() {
		if heir.Owner == next {
			return nil
		}
		d.Certainty.Unless = cmp.Or(d.Certainty.Unless, heir.Owner.String()+" takes it over first")
	}

	early := n.Owner.OldSpec()
	if !early.drops(n) {
		d.Certainty.Unless = cmp.Or(d.Certainty.Unless, next.heldBack())
	} else if n.OwnedBy(flux.KindKustomization) && !n.Delete().Prunes {
		// This is no Race: the other order has not been seen with Flux.
		d.Certainty.Unless = cmp.Or(
			d.Certainty.Unless,
			n.Owner.String()+" first applies this commit with its old spec, which does not prune",
		)
	}
	if updated := early.Applied(n); updated != nil && !updated.DeleteBy(next).Prunes {
		d.Certainty.Race = cmp.Or(d.Certainty.Race, n.Owner.String()+" applies the new setting that keeps it first")
	}

	return d
}

// staysWith reports whether the new revision has the object with the same owner, as far as that is known.
func (n *Node) staysWith(next *Node) bool {
	if n.Counterpart == nil {
		return false
	}
	return n.Counterpart.Owner == next || !n.ToolKnown() || n.stillBuiltBy(next)
}

// suspension returns a condition for a resource of Flux that applies nothing for now. The node may be nil.
func (n *Node) suspension() string {
	if n != nil && flux.IsOwner(n.Kind) && flux.Suspended(n.Unstructured) {
		return n.String() + " stays suspended"
	}
	return ""
}

// heldBack returns a condition for a resource whose new spec waits in a suspended owner. The node may be nil.
func (n *Node) heldBack() string {
	for at := n; at != nil && at.SpecChanged(); at = at.Owner {
		if unless := at.Owner.suspension(); unless != "" && at.Owner.Counterpart.suspension() != "" {
			return unless
		}
	}
	return ""
}

// Heir returns the object as another resource of the new revision applies it.
func (n *Node) Heir() *Node {
	for _, other := range n.Side.Other.Named[n.ID] {
		sameCluster := other == n.Counterpart || other.Cluster() == n.Cluster()
		if other.Owner != nil && sameCluster && other.APIServer().name == n.APIServer().name && !n.hasTwin(other) {
			return other
		}
	}
	return nil
}

// Successor returns the new resource that applies what a removed one did, or that has its place in the file.
func (n *Node) Successor() *Node {
	for _, child := range n.Children() {
		if heir := child.Heir(); heir != nil && heir.Owner.Counterpart == nil {
			return heir.Owner
		}
	}
	place := n.Entry.Document.Position("kind")
	for _, other := range n.Side.Other.Nodes {
		isNew := other.Counterpart == nil && other.Compared()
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
	holds := func() bool { return hazard.Data(n.Unstructured) != "" }
	if n.Side == nil {
		return holds()
	}
	return n.Side.holdData.Get(n.Unstructured, holds)
}

// IsSystemNamespace reports whether every cluster has a namespace. The API server refuses to delete those.
func IsSystemNamespace(name string) bool {
	return slices.Contains([]string{"default", "kube-system", "kube-public"}, name)
}

// LeftBehind reports whether a resource of the base is removed from the repository, and nothing
// deletes it from the cluster.
func (n *Node) LeftBehind() bool {
	applies := n.Kind == flux.KindKustomization || n.Kind == argocd.KindApplication
	return applies && !n.mayStay && n.Owner != nil && n.Heir() == nil && n.Deletion() == nil
}
