package compare

import (
	"context"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// reportStepRefusals reports an object that a step gives a value which the new spec can no longer correct.
func (c *Comparison) reportStepRefusals(ctx context.Context) {
	for _, applier := range c.base.nodes {
		s := applier.oldSpec()
		if s == nil || applier.twin == nil || applier.neverUpdated() {
			continue
		}
		for _, n := range applier.twin.children() {
			if s.refusal(ctx, n) == nil || !s.checked && s.build(ctx, true) != nil {
				continue
			}
			r := s.refusal(ctx, n)
			if r == nil || s.early(n).owner.failsBeforePruning(ctx) {
				continue
			}
			at, what := c.changeOfSpec(ctx, s)
			c.reportHazard(n, at, finding.Fault{
				Code: finding.UpdateRefused, Object: finding.Object{Field: r.Field},
				Message: s.describe(what) + ", which gives " + n.String() + " a value of " + r.Field + " that the next update cannot change",
				Remedy:  s.otherOrder(what),
			}, "the changes arrive in the other order")
		}
	}
}

// early returns an object of the new revision as the applier of the step applies it, or nil.
func (s *step) early(n *node) *node {
	for _, found := range s.change.head.named[n.id] {
		if found.role == regular && found.owner != nil && found.owner.id == s.applier.id {
			return found
		}
	}
	return nil
}

// refusal returns why an object of the new revision cannot be updated from its state in the step, or nil.
func (s *step) refusal(ctx context.Context, n *node) *hazard.Refusal {
	early, t := s.early(n), treat(n.owner, n)
	if early == nil || n.role != regular || !n.known() || t.frozen || t.recreates || n.again != nil || reflect.DeepEqual(early.Object, n.Object) {
		return nil
	}
	if n.twin != nil && refusedField(ctx, n.twin) != "" || n.placeholder(early.Object) || n.placeholder(n.Object) {
		return nil // The comparison of the two revisions reports it, or the values are not known.
	}
	for _, r := range hazard.Refusals(ctx, early.Unstructured, n.Unstructured, t.serverSide) {
		if r.Unless == "" && (early.twin == nil || refusedField(ctx, early.twin) == "") {
			return &r
		}
	}
	return nil
}
