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
		s := applier.OldSpecStep()
		if s == nil || applier.InOtherRevision == nil || applier.IsNeverUpdated() {
			continue
		}

		for _, n := range applier.InOtherRevision.Children() {
			if refusalAfter(ctx, s, n) == nil || !s.RunChecks(ctx) {
				continue
			}

			r := refusalAfter(ctx, s, n)
			if r == nil || failsBeforePruning(ctx, inStep(s, n).Owner) {
				continue
			}

			at, what := specEditOfStep(ctx, c, s)
			out = append(out, objectFinding(n, at, finding.Fault{
				Code:   finding.UpdateRefused,
				Object: finding.Object{Field: r.Field},
				Message: describeStep(
					s,
					what,
				) + ", which gives " + n.String() + " a value of " + r.Field + " that the next update cannot change",
				Remedy: splitCommitAdvice(s, what),
			}, compare.CertainUnless("the changes arrive in the other order")))
		}
	}

	return out
}

// inStep returns an object of the new revision as the applier of the step applies it, or nil.
func inStep(s *compare.Step, n *compare.Node) *compare.Node {
	for _, found := range s.Comparison.Head.NodesByID[n.ID] {
		if found.Role == deploy.Regular && found.Owner != nil && found.Owner.ID == s.Applier.ID {
			return found
		}
	}
	return nil
}

// refusalAfter returns why an object of the new revision cannot be updated from its state in the step, or nil.
func refusalAfter(ctx context.Context, s *compare.Step, n *compare.Node) *hazard.Refusal {
	early := inStep(s, n)
	apply := n.ApplyRule()
	if early == nil || n.Role != deploy.Regular || !n.IsKnownInBothRevisions() || apply.CreateOnly || apply.RecreatesRefused ||
		n.SecondRender != nil ||
		reflect.DeepEqual(early.Object, n.Object) {
		return nil
	}

	refusedAnyway := func(n *compare.Node) bool {
		return n.InOtherRevision != nil && refusedField(ctx, n.InOtherRevision) != ""
	}
	if refusedAnyway(n) || n.HasPlaceholder(early.Object) || n.HasPlaceholder(n.Object) {
		return nil // The comparison of the two revisions reports it, or the values are not known.
	}

	for _, r := range hazard.Refusals(ctx, early.Unstructured, n.Unstructured, apply.KeepsDefaults()) {
		if r.Unless == "" && !refusedAnyway(early) {
			return &r
		}
	}

	return nil
}
