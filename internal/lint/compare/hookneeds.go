package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// reportEarlyNeeds finds the hooks and waves of an update that need an object or a key which the same update adds after them.
// Unlike a wrong order that the base has too, this stops the running cluster.
func (c *Comparison) reportEarlyNeeds(ctx context.Context) {
	var owners []*node
	changes := map[*node][]*change{}
	for _, ch := range c.changes {
		if n := ch.after; n != nil && n.owner != nil && n.owner.twin != nil && (n.ownedBy(kindHelmRelease) || n.ownedBy(kindApplication)) {
			if changes[n.owner] = append(changes[n.owner], ch); len(changes[n.owner]) == 1 {
				owners = append(owners, n.owner)
			}
		}
	}
	for _, owner := range owners {
		table := c.head.Options.Cluster(owner.cluster()).References()
		for _, ch := range changes[owner] {
			c.reportEarlyNeedsOf(ctx, table, ch)
		}
	}
}

// reportEarlyNeedsOf reports the first object of an owner that needs what a change of another one adds.
func (c *Comparison) reportEarlyNeedsOf(ctx context.Context, table *references.Table, ch *change) {
	n := ch.after
	var had []references.Provided
	if ch.before != nil {
		had = table.Provides(ch.before.Unstructured, n.id.namespace)
	}
	for _, provided := range table.Provides(n.Unstructured, n.id.namespace) {
		old := slices.DeleteFunc(slices.Clone(had), func(p references.Provided) bool { return p.ID != provided.ID })
		if !slices.Contains([]string{"ConfigMap", "Secret", "ServiceAccount", "PersistentVolumeClaim"}, provided.Kind) ||
			len(old) > 0 && slices.Equal(old[0].Keys, provided.Keys) || len(old) == 0 && c.base.provides(table, n, provided.ID) {
			continue
		}
		for _, user := range n.owner.children() {
			if !lint.RunsPods(user.Unstructured) || !updatedBefore(user, n) {
				continue
			}
			for _, need := range table.Needs(user.Unstructured, user.id.namespace) {
				if need.ID == provided.ID && !need.Optional && need.Effect == references.PodsWait && c.reportEarlyNeed(ctx, ch, user, need, old, provided) {
					return
				}
			}
		}
	}
}

func (c *Comparison) reportEarlyNeed(ctx context.Context, ch *change, user *node, need references.Need, old []references.Provided, provided references.Provided) bool {
	n, what, unless := ch.after, need.String(), "the cluster has it already"
	var at edit
	if len(old) == 0 {
		at = c.causes(ctx, &change{after: n}, nil)[0]
	} else {
		keys := slices.DeleteFunc(need.MissingKeys(old), func(key references.Field) bool { return !slices.Contains(provided.Keys, key.Value) })
		if len(keys) == 0 || len(ch.fields) == 0 {
			return false
		}
		what, unless = fmt.Sprintf("key %q of %s", keys[0].Value, need.ID), "the cluster has the key already"
		at = c.causes(ctx, ch, ch.fieldAt([]string{"data", keys[0].Value}, []string{"stringData", keys[0].Value}))[0]
	}
	replaced := user.dropFindings(func(f lint.Finding) bool { return f.Code == finding.AppliedTooLate && user.hasFinding(f, need.Path) })
	c.reportInstead(replaced, n, at, finding.Fault{
		Code:    finding.AppliedTooLate,
		Message: fmt.Sprintf("this change adds %s, but %s waits for %s first, which needs it; the update never finishes", what, n.owner, user),
		Remedy:  "add it in a change of its own first, or apply it in an earlier hook or wave",
	}, cmp.Or(c.doubt(n, nil), unless))
	return true
}

// updatedBefore reports whether the owner of two objects waits for one before it updates the other.
func updatedBefore(first, second *node) bool {
	if first.ownedBy(kindApplication) {
		return argocd.SyncedBefore(first.Unstructured, second.Unstructured)
	}
	if first.role != hook || second.role != regular || first.release == nil || first.owner.enabled("spec", "upgrade", "disableHooks") {
		return false
	}
	return slices.ContainsFunc(first.release.Rendered.Hooks, func(h render.Hook) bool {
		kind := h.Object.GetKind()
		return kind == first.GetKind() && (kind == "Job" || kind == "Pod") && h.Object.GetName() == first.GetName() && slices.Contains(h.Events, "pre-upgrade")
	})
}

// provides reports whether the revision has an object at the place of another one: by itself, or from what that one's owner applied.
func (s *side) provides(table *references.Table, beside *node, id references.ID) bool {
	written := s.named[identity{id.GroupKind.String(), id.Namespace, id.Name}]
	if slices.ContainsFunc(written, func(n *node) bool { return n.place() == beside.place() }) {
		return true
	}
	return slices.ContainsFunc(beside.owner.twin.children(), func(n *node) bool {
		return n.twin == nil && slices.ContainsFunc(table.Provides(n.Unstructured, n.id.namespace), func(p references.Provided) bool { return p.ID == id })
	})
}
