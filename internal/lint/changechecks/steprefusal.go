package changechecks

import (
	"context"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// stepRefusals returns an object that a step gives a value which the new spec can no longer correct.
func stepRefusals(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, applier := range c.Base.Nodes {
		s := applier.OldSpec()
		if s == nil || applier.Counterpart == nil || applier.NeverUpdated() {
			continue
		}

		for _, n := range applier.Counterpart.Children() {
			if refusalAfter(ctx, s, n) == nil || !s.Check(ctx) {
				continue
			}

			r := refusalAfter(ctx, s, n)
			if r == nil || failsBeforePruning(ctx, inStep(s, n).Owner) {
				continue
			}

			at, what := changeOfSpec(ctx, c, s)
			out = append(out, harm(n, at, finding.Fault{
				Code:   finding.UpdateRefused,
				Object: finding.Object{Field: r.Field},
				Message: describe(
					s,
					what,
				) + ", which gives " + n.String() + " a value of " + r.Field + " that the next update cannot change",
				Remedy: otherOrder(s, what),
			}, compare.CertainUnless("the changes arrive in the other order")))
		}
	}

	return out
}

// inStep returns an object of the new revision as the applier of the step applies it, or nil.
func inStep(s *compare.Step, n *compare.Node) *compare.Node {
	for _, found := range s.Change.Head.Named[n.ID] {
		if found.Role == deploy.Regular && found.Owner != nil && found.Owner.ID == s.Applier.ID {
			return found
		}
	}
	return nil
}

// refusalAfter returns why an object of the new revision cannot be updated from its state in the step, or nil.
func refusalAfter(ctx context.Context, s *compare.Step, n *compare.Node) *hazard.Refusal {
	early := inStep(s, n)
	apply := n.Apply()
	if early == nil || n.Role != deploy.Regular || !n.Known() || apply.CreateOnly || apply.RecreatesRefused ||
		n.Again != nil ||
		reflect.DeepEqual(early.Object, n.Object) {
		return nil
	}

	refusedAnyway := func(n *compare.Node) bool {
		return n.Counterpart != nil && refusedField(ctx, n.Counterpart) != ""
	}
	if refusedAnyway(n) || n.Placeholder(early.Object) || n.Placeholder(n.Object) {
		return nil // The comparison of the two revisions reports it, or the values are not known.
	}

	for _, r := range hazard.Refusals(ctx, early.Unstructured, n.Unstructured, apply.KeepsDefaults()) {
		if r.Unless == "" && !refusedAnyway(early) {
			return &r
		}
	}

	return nil
}
