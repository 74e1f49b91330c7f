package compare

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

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
		} else if d := deletionOf(old); d == nil || d.byHand() {
			unless = "it is meant to run beside " + old.String() + ", which is not pruned"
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
