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
}

// deletionOf returns nil for an object that stays. One that is deleted may be created again afterwards.
// Annotations count as the base has them, because appliers read them from the live object.
func deletionOf(n *node) *deletion {
	if n.role != regular || !n.known() {
		return nil
	}
	var next *node
	if n.owner != nil {
		t := treat(n.owner, n)
		if d := deletionOf(n.owner); d != nil && t.cascades {
			if d.trigger == n.owner || d.keep == "" {
				d.keep = t.keep
			}
			return d
		}
		if field := reinstalledFor(n.release); field != "" && t.prunes {
			return &deletion{trigger: n.owner, reinstall: field, keep: t.keep}
		}
		if next = n.owner.twin; next == nil {
			return nil
		}
	}
	t := treat(next, n)
	if !t.prunes || n.twin != nil && (n.twin.owner == next || t.guessed) {
		return nil
	}
	d := &deletion{trigger: n, unless: t.unless, keep: t.keep}
	// Flux and Argo CD leave an object alone once another owner has applied it.
	if heir := n.heir(); heir != nil && !n.ownedBy(kindHelmRelease) {
		if heir.owner == next {
			return nil
		}
		d.unless = cmp.Or(d.unless, heir.owner.String()+" takes it over first")
	}
	return d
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
	for _, n := range c.base.nodes {
		data := hazard.Data(n.Unstructured)
		if data == "" || n.id.kind == "Namespace" && slices.Contains([]string{"default", "kube-system", "kube-public"}, n.id.name) {
			continue // The API server refuses to delete these namespaces.
		}
		d := deletionOf(n)
		if d == nil {
			continue
		}
		at, why := c.explain(ctx, n, d)
		f := finding.Fault{Code: finding.DataLoss, Message: n.String() + " is deleted with " + data + ": " + why, Remedy: "to keep it, first deploy " + d.keep}
		c.reportHazard(n, at, f, cmp.Or(d.unless, retained(n), c.doubt(d.trigger, nil)))
	}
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
	if n.text("spec", "volumeName") != "" {
		return "its PersistentVolume is retained"
	}
	for _, class := range n.side.named[identity{kind: "StorageClass.storage.k8s.io", name: n.text("spec", "storageClassName")}] {
		if class.cluster() == n.cluster() && class.text("reclaimPolicy") == "Retain" {
			return "its PersistentVolume is retained, as its class says"
		}
	}
	return ""
}

// reportEmptyVolumes finds the StatefulSets that continue under another name, and so with other claims.
func (c *Comparison) reportEmptyVolumes(ctx context.Context) {
	var added, removed []*node
	for _, ch := range c.changes {
		switch n := cmp.Or(ch.after, ch.before); {
		case n.twin != nil || n.role != regular || !hazard.HasVolumes(n.Unstructured):
		case ch.before == nil:
			added = append(added, n)
		default:
			removed = append(removed, n)
		}
	}
	for _, old := range removed {
		i := slices.IndexFunc(added, func(n *node) bool {
			return continues(old, n) && hazard.EmptyVolumes(old.Unstructured, n.Unstructured) != ""
		})
		if i < 0 {
			continue
		}
		n, unless := added[i], ""
		if treat(n.owner, n).guessed {
			unless = "it is not deployed"
		}
		c.reportHazard(n, c.causes(ctx, &change{after: n}, nil)[0], finding.Fault{
			Code: finding.DataLoss, Message: hazard.EmptyVolumes(old.Unstructured, n.Unstructured),
			Remedy: "keep the old name and namespace, or first copy the data to the new claims",
		}, cmp.Or(unless, c.doubt(n, nil)))
		added = slices.Delete(added, i, i+1)
	}
}

// continues reports whether an added object belongs to the same application as a removed one, going by their owners.
func continues(old, n *node) bool {
	switch {
	case old.scope() != n.scope() || old.destination() != n.destination():
		return false
	case old.release != nil && old.release.twin != nil:
		return old.release.twin == n.release
	case old.release != nil && n.release != nil && old.owner.successor() == n.owner:
		return true
	}
	return old.id.namespace == n.id.namespace || old.id.name == n.id.name
}
