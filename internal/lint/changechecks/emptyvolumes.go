package changechecks

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// emptyVolumes finds the StatefulSets that continue under another name, and so with other claims.
func emptyVolumes(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	var added, removed []*compare.Node
	for _, ch := range c.Changes {
		switch n := cmp.Or(ch.After, ch.Before); {
		case n.Counterpart != nil || n.Role != deploy.Regular || !hazard.HasVolumes(n.Unstructured):
		case ch.Before == nil:
			added = append(added, n)
		default:
			removed = append(removed, n)
		}
	}
	for _, old := range removed {
		i := slices.IndexFunc(added, func(n *compare.Node) bool {
			return continues(old, n) && hazard.EmptyVolumes(old.Unstructured, n.Unstructured) != ""
		})
		if i < 0 {
			continue
		}
		n, unless := added[i], ""
		if !n.ToolKnown() {
			unless = "it is not deployed"
		} else if d := old.Deletion(); d == nil || d.Manual {
			unless = "it is meant to run beside " + old.String() + ", which is not pruned"
		}
		out = append(out, harm(n, c.Causes(ctx, &compare.Change{After: n}, nil)[0], finding.Fault{
			Code: finding.DataLoss, Message: hazard.EmptyVolumes(old.Unstructured, n.Unstructured),
			Remedy: "keep the old name and namespace, or first copy the data to the new claims",
		}, cmp.Or(unless, doubt(c, n, nil))))
		added = slices.Delete(added, i, i+1)
	}
	return out
}

// continues reports whether an added object belongs to the same application as a removed one, going by their owners.
func continues(old, n *compare.Node) bool {
	switch {
	case !old.Beside(n):
		return false
	case old.Release != nil && old.Release.Counterpart != nil:
		return old.Release.Counterpart == n.Release
	case old.Release != nil && n.Release != nil && old.Owner.Successor() == n.Owner:
		return true
	}
	return old.ID.Namespace == n.ID.Namespace || old.ID.Name == n.ID.Name
}
