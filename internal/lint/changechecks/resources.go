package changechecks

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ChangeChecker is a lint.Checker whose resources stand for objects outside the cluster, which a change can destroy.
type ChangeChecker interface {
	lint.Checker
	// CheckChange returns the faults of a change, each at a resource of either revision.
	CheckChange(
		ctx context.Context,
		change compare.ResourceChange,
	) (map[*unstructured.Unstructured][]finding.Fault, error)
}

// resourceChanges asks each ChangeChecker about its resources.
func resourceChanges(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, candidate := range c.Head.Options.Checkers {
		checker, ok := candidate.(ChangeChecker)
		if !ok {
			continue
		}

		kinds := checker.Kinds()
		resources := map[compare.APIServer][]*compare.Node{}
		var order []compare.APIServer
		for _, n := range slices.Concat(c.Base.Nodes, c.Head.Nodes) {
			if n.Role != deploy.Regular || !n.IsKnownInBothRevisions() || !slices.Contains(kinds, n.GroupVersionKind()) {
				continue
			}
			at := n.APIServer()
			if resources[at] == nil {
				order = append(order, at)
			}
			resources[at] = append(resources[at], n)
		}

		for _, at := range order {
			out = append(out, resourceChange(ctx, c, checker, resources[at])...)
		}
	}

	return out
}

func resourceChange(
	ctx context.Context,
	c *compare.Comparison,
	checker ChangeChecker,
	nodes []*compare.Node,
) (out []Finding) {
	change := compare.ResourceChange{
		Updates: map[*unstructured.Unstructured]*unstructured.Unstructured{},
		Deleted: map[*unstructured.Unstructured]bool{},
		Forced:  map[*unstructured.Unstructured]bool{},
	}
	for _, n := range nodes {
		if n.Side == c.Head {
			change.After = append(change.After, n.Unstructured)
			continue
		}
		change.Before = append(change.Before, n.Unstructured)
		change.Deleted[n.Unstructured] = n.Deletion() != nil
		if change.Deleted[n.Unstructured] || n.InOtherRevision == nil {
			continue
		}
		if apply := n.InOtherRevision.ApplyRule(); !apply.CreateOnly && len(compare.ChangeOf(n.InOtherRevision).Fields) > 0 {
			change.Updates[n.Unstructured], change.Forced[n.Unstructured] = n.InOtherRevision.Unstructured, apply.RecreatesRefused
		}
	}

	found, err := checker.CheckChange(ctx, change)
	if err != nil {
		out = append(out, Finding{Entry: nodes[len(nodes)-1].Entry, Failure: err})
	}

	for _, n := range nodes {
		for _, f := range found[n.Unstructured] {
			out = append(out, resourceFault(ctx, c, n, f))
		}
	}

	return out
}

func resourceFault(ctx context.Context, c *compare.Comparison, n *compare.Node, f finding.Fault) Finding {
	if n.Side.IsBase {
		if d := n.Deletion(); d != nil {
			at, _ := explainDeletion(ctx, c, n, d)
			return objectFinding(n, at, f, compare.CertainUnless(d.Certainty.Unless))
		}
		n = n.InOtherRevision
		f.Message = "the force setting deletes the resource and creates it again; " + f.Message
	}
	if n.Release != nil {
		f.Object.Field = f.Field
		return objectFinding(n, c.CausingEdits(ctx, compare.ChangeOf(n), nil)[0], f, compare.Certainty{}).covering(n)
	}

	return findingAtEdit(n.Entry, compare.Edit{
		Position: n.Entry.Locate(f),
		Origin:   values.Origin{Field: f.Field},
	}, f).covering(n)
}
