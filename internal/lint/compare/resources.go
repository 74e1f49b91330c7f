package compare

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ResourceChange has the resources of one Checker in one cluster, in both revisions.
type ResourceChange struct {
	Before, After []*unstructured.Unstructured
	// Updates maps a resource of Before to its changed revision in After, where that is applied to it.
	Updates map[*unstructured.Unstructured]*unstructured.Unstructured
	// Deleted are those of Before that the change deletes. Forced are those that are deleted and created again if their update is refused.
	Deleted, Forced map[*unstructured.Unstructured]bool
}

// ChangeChecker is a lint.Checker whose resources stand for objects outside the cluster, which a change can destroy.
type ChangeChecker interface {
	lint.Checker
	// CheckChange returns the faults of a change, each at a resource of either revision.
	CheckChange(ctx context.Context, change ResourceChange) (map[*unstructured.Unstructured][]finding.Fault, error)
}

func (c *Comparison) reportResourceChanges(ctx context.Context) {
	for _, candidate := range c.head.Options.Checkers {
		checker, ok := candidate.(ChangeChecker)
		if !ok {
			continue
		}
		kinds, sites := checker.Kinds(), map[[2]string][]*node{}
		var order [][2]string
		for _, n := range slices.Concat(c.base.nodes, c.head.nodes) {
			if n.role != regular || !n.known() || !slices.Contains(kinds, n.GroupVersionKind()) {
				continue
			}
			site := [2]string{n.scope(), n.destination()}
			if sites[site] == nil {
				order = append(order, site)
			}
			sites[site] = append(sites[site], n)
		}
		for _, site := range order {
			c.reportResourceChange(ctx, checker, sites[site])
		}
	}
}

func (c *Comparison) reportResourceChange(ctx context.Context, checker ChangeChecker, nodes []*node) {
	change := ResourceChange{
		Updates: map[*unstructured.Unstructured]*unstructured.Unstructured{},
		Deleted: map[*unstructured.Unstructured]bool{}, Forced: map[*unstructured.Unstructured]bool{},
	}
	for _, n := range nodes {
		if n.side == c.head {
			change.After = append(change.After, n.Unstructured)
			continue
		}
		change.Before = append(change.Before, n.Unstructured)
		if change.Deleted[n.Unstructured] = deletionOf(n) != nil; change.Deleted[n.Unstructured] || n.twin == nil {
			continue
		}
		if t := treat(n.twin.owner, n.twin); !t.frozen && len(changeOf(n.twin).fields) > 0 {
			change.Updates[n.Unstructured], change.Forced[n.Unstructured] = n.twin.Unstructured, t.recreates
		}
	}
	found, err := checker.CheckChange(ctx, change)
	if err != nil {
		nodes[len(nodes)-1].entry.Failure = err
	}
	for _, n := range nodes {
		for _, f := range found[n.Unstructured] {
			c.reportResourceFault(ctx, n, f)
		}
	}
}

func (c *Comparison) reportResourceFault(ctx context.Context, n *node, f finding.Fault) {
	if n.side == c.base {
		if d := deletionOf(n); d != nil {
			at, _ := c.explain(ctx, n, d)
			c.reportHazard(n, at, f, d.unless)
			return
		}
		n, f.Message = n.twin, "the force setting deletes the resource and creates it again; "+f.Message
	}
	// With the CRD in the repository, a refused update is reported already.
	if f.Code == finding.UpdateRefused && slices.ContainsFunc(n.entry.Findings, func(known lint.Finding) bool { return known.Code == f.Code }) {
		return
	}
	if n.release != nil {
		f.Object.Field = f.Field
		c.reportHazard(n, c.causes(ctx, changeOf(n), nil)[0], f, "")
		return
	}
	c.report(n.entry, edit{position: n.entry.Locate(f), origin: values.Origin{Field: f.Field}}, f)
}
