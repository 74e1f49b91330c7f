package compare

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// deletion says why an object of the base is deleted from the cluster.
type deletion struct {
	// trigger is the outermost object that goes: the object itself, or a resource that takes it along.
	trigger *node
	// reinstall is the field of the trigger that makes Flux uninstall its release.
	reinstall string
	// unless names what would prevent it. It is empty if the deletion is certain.
	unless string
	// keep is the setting that prevents it.
	keep string
	// orphans says that Kubernetes leaves what has an owner reference to the trigger.
	orphans bool
}

// byHand reports whether only a manual sync deletes the object.
func (d *deletion) byHand() bool { return d.unless == manualPrune || d.unless == lastObject }

// deletionOf returns nil for an object that stays. One that is deleted may be created again afterwards.
// Annotations count as the base has them, because appliers read them from the live object.
func deletionOf(n *node) *deletion {
	if n.role != regular || !n.known() {
		return nil
	}
	if n.owner == nil {
		return pruning(n, nil)
	}
	if d := cascade(n); d != nil {
		return d
	}
	if n.owner.twin == nil || n.owner.neverUpdated() {
		return nil
	}
	if field, t := reinstalledFor(n.release), treat(n.owner, n); field != "" && t.prunes {
		return &deletion{trigger: n.owner, reinstall: field, keep: t.keep, unless: cmp.Or(n.owner.twin.suspension(), n.owner.twin.heldBack())}
	}
	return pruning(n, n.owner.twin)
}

// cascade returns the deletion of an object together with its owner.
func cascade(n *node) *deletion {
	t := treat(n.owner, n)
	if !t.cascades {
		return nil
	}
	d := deletionOf(n.owner)
	if d == nil || d.orphans && d.trigger == n.owner && n.ownedBy(kindApplicationSet) {
		return nil
	}
	if d.trigger == n.owner || d.keep == "" {
		d.keep = t.keep
	}
	d.unless = cmp.Or(d.unless, t.cascadeUnless)
	if updated := n.owner.oldSpec().applied(n); updated != nil && !treat(n.owner, updated).cascades {
		d.unless = cmp.Or(d.unless, n.owner.String()+" applies the new setting that keeps it first")
	}
	if h, moves := handoverOf(n); moves && h.receivedAtOnce() {
		d.unless = cmp.Or(d.unless, h.condition())
	}
	return d
}

// pruning returns the deletion of an object that its owner no longer has. Next is that owner in the new revision, or nil.
func pruning(n, next *node) *deletion {
	t := treat(next, n)
	if !t.prunes || n.twin != nil && (n.twin.owner == next || t.guessed) {
		return nil
	}
	if next != nil && next.target() != n.owner.target() {
		return nil // The owner now looks at another cluster only.
	}
	d := &deletion{trigger: n, unless: cmp.Or(t.unless, next.suspension()), keep: t.keep, orphans: t.orphans}
	if h, moves := handoverOf(n); moves {
		if h.safe() {
			return nil
		}
		d.unless = cmp.Or(d.unless, h.condition())
	} else if heir := n.heir(); heir != nil && !n.ownedBy(kindHelmRelease) {
		if heir.owner == next {
			return nil
		}
		d.unless = cmp.Or(d.unless, heir.owner.String()+" takes it over first")
	}
	if !n.owner.oldSpec().drops(n) {
		d.unless = cmp.Or(d.unless, next.heldBack())
	}
	if s := n.owner.oldSpec(); s.drops(n) && n.ownedBy(kindKustomization) && !treat(n.owner, n).prunes {
		d.unless = cmp.Or(d.unless, n.owner.String()+" first applies this commit with its old spec, which does not prune")
	}
	if updated := n.owner.oldSpec().applied(n); updated != nil && !treat(next, updated).prunes {
		d.unless = cmp.Or(d.unless, n.owner.String()+" applies the new setting that keeps it first")
	}
	return d
}

// suspension returns a condition for a resource of Flux that applies nothing for now. The node may be nil.
func (n *node) suspension() string {
	if n != nil && (n.id.kind == kindKustomization || n.id.kind == kindHelmRelease) && !n.reconciles() {
		return n.String() + " stays suspended"
	}
	return ""
}

// heldBack returns a condition for a resource whose new spec waits in a suspended owner. The node may be nil.
func (n *node) heldBack() string {
	for at := n; at != nil && at.owner != nil && at.specChanged(); at = at.owner {
		if unless := at.owner.suspension(); unless != "" && at.owner.twin.suspension() != "" {
			return unless
		}
	}
	return ""
}

// heir returns the object as another resource of the new revision applies it.
func (n *node) heir() *node {
	for _, other := range n.side.other.named[n.id] {
		if other.owner != nil && other.destination() == n.destination() && (other.cluster() == n.cluster() || n.ownedBy(kindApplication) && other.twin == nil) {
			return other
		}
	}
	return nil
}

// successor returns the new resource that applies what a removed one did, or that has its place in the file.
func (n *node) successor() *node {
	for _, old := range n.side.nodes {
		if old.owner == n && old.twin != nil && old.twin.owner != nil && old.twin.owner.twin == nil {
			return old.twin.owner
		}
	}
	for _, other := range n.side.other.nodes {
		if other.twin == nil && other.release == nil && other.id.kind == n.id.kind && other.cluster() == n.cluster() && other.known() &&
			!other.implied && other.entry.Document.Position("kind") == n.entry.Document.Position("kind") {
			return other
		}
	}
	return nil
}

func (c *Comparison) reportDeletions(ctx context.Context) {
	// The source of a rendered Application is known twice: with its owner, and as files that stand for themselves.
	judged := map[writtenObject]bool{}
	for _, n := range c.base.sourced {
		if n.holdsData() && n.known() {
			judged[n.asWritten()] = c.reportDeletion(ctx, n) || judged[n.asWritten()]
		}
	}
	for _, n := range c.base.nodes {
		if !n.holdsData() {
			continue
		}
		if reported, known := judged[n.asWritten()]; !reported && (!known || n.owner != nil) {
			c.reportDeletion(ctx, n)
		}
	}
}

func (n *node) holdsData() bool {
	return n.role == regular && hazard.Data(n.Unstructured) != "" && (n.id.kind != "Namespace" || !isSystemNamespace(n.id.name))
}

// reportDeletion reports the most certain way in which an object of the base is lost, and returns false if there is none.
func (c *Comparison) reportDeletion(ctx context.Context, n *node) bool {
	if !n.known() {
		return false
	}
	d := deletionOf(n)
	if d == nil || d.unless != "" {
		if loss := lossInSteps(ctx, n, d); loss != nil && (d == nil || loss.unless == "") {
			c.reportStepLoss(ctx, n, loss)
			return true
		}
	}
	if d == nil {
		return false
	}
	at, why := c.explain(ctx, n, d)
	f := finding.Fault{
		Code: finding.DataLoss, Message: n.String() + " is deleted with " + hazard.Data(n.Unstructured) + ": " + why, Remedy: "to keep it, first deploy " + d.keep,
	}
	if h, moves := handoverOf(d.trigger); moves {
		f.Remedy = "to move it, first deploy " + cmp.Or(treat(d.trigger.owner, d.trigger).keep, d.keep) + " in a commit of its own"
		if obstacle := h.obstacle(); obstacle != "" {
			f.Message += "; " + obstacle
		}
	}
	c.reportHazard(n, at, f, cmp.Or(d.unless, retained(n), c.doubt(d.trigger, nil)))
	return true
}

// isSystemNamespace reports whether every cluster has a namespace. The API server refuses to delete those.
func isSystemNamespace(name string) bool {
	return slices.Contains([]string{"default", "kube-system", "kube-public"}, name)
}

// explain returns the edit behind a deletion, and the reason in words.
func (c *Comparison) explain(ctx context.Context, n *node, d *deletion) (at edit, why string) {
	t := d.trigger
	if d.reinstall != "" {
		return t.twin.installs[0].fieldEdit(d.reinstall), "Flux uninstalls the release when " + d.reinstall + " changes"
	}
	subject := "it"
	if t != n {
		subject = t.String()
	}
	if h, moves := handoverOf(t); moves && t.release == nil && t.heir().release == nil {
		return t.heir().whole(), subject + " moves from " + t.owner.String() + ", which prunes it, to " + h.receiver.String()
	}
	if t.stage == installOnly {
		return c.causes(ctx, &change{before: t}, nil)[0], "the chart renders " + subject + " only at install, and this change upgrades the release"
	}
	if t.release != nil {
		return c.causes(ctx, &change{before: t}, nil)[0], "the release no longer renders " + subject
	}
	if t.twin != nil {
		return t.twin.whole(), subject + " moves out of " + t.owner.String() + ", which prunes it"
	}
	if next := t.successor(); next != nil {
		return next.whole(), subject + " is replaced by " + next.String()
	}
	return t.whole(), subject + " is removed"
}

// retained returns a condition for a claim whose volume may outlive it.
func retained(n *node) string {
	if unless := hazard.Unless(n.Unstructured); unless != "" {
		return unless
	}
	if n.text("spec", "volumeName") != "" {
		return "its PersistentVolume is retained"
	}
	name := cmp.Or(n.text("spec", "storageClassName"), n.text("spec", "storage", "storageClass"))
	for _, class := range n.side.named[identity{kind: "StorageClass.storage.k8s.io", name: name}] {
		if class.cluster() == n.cluster() && class.text("reclaimPolicy") == "Retain" {
			return "its PersistentVolume is retained, as its class says"
		}
	}
	return ""
}
