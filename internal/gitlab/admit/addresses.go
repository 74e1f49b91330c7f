package admit

import (
	"context"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkAddresses warns of addresses that do not work from outside, when an instance is created and when a change breaks one. An instance
// that runs with such a gap may have a route that we cannot see.
func checkAddresses(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if s.core() == nil {
		return nil, nil
	}
	found := s.plan.AddressFaults(ctx, s.Facts)
	if len(found) == 0 {
		return nil, nil
	}
	had := s.addressFaultsBefore(ctx, found)
	// The reconciler goes on warning of a gap until it is closed.
	warning := apimeta.FindStatusCondition(s.core().Status.Conditions, v2alpha1.ConditionConfigWarning)
	return slices.DeleteFunc(found, func(f finding.Fault) bool {
		if s.request.Baseline != nil && warning != nil {
			warnedOfThis, warnedOfSeveral := warning.Reason == string(f.Code), warning.Reason == v2alpha1.ConditionConfigWarning
			if warnedOfThis || warnedOfSeveral {
				return false
			}
		}
		return slices.ContainsFunc(had, func(old finding.Fault) bool { return old.Code == f.Code && old.Value == f.Value })
	}), nil
}

// addressFaultsBefore returns the gaps of the release that the plan replaces, given those of the plan.
func (s *subject) addressFaultsBefore(ctx context.Context, now []finding.Fault) []finding.Fault {
	if before := s.baseline.Plan(ctx); before != nil {
		return before.AddressFaults(ctx, s.Facts)
	}
	status := s.core().Status
	if s.request.Baseline == nil || status.RanVersion() == "" {
		return nil
	}
	applied, err := s.applied(ctx) // checkHazards reports a read that fails.
	if err != nil || status.Version == s.plan.Target && status.EffectiveValuesDigest == s.plan.ValuesDigest() {
		return slices.Clone(now)
	}
	if applied.Stored == nil {
		return nil
	}
	// The reconciler has the objects that it applied last, and not their values.
	before := s.plan
	before.Rendered = applied.Stored()
	return before.AddressFaults(ctx, s.Facts)
}

// checkGateway keeps a change from pruning the Gateway, or its class, while the release still names it.
func checkGateway(ctx context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || s.plan.Rendered == nil || core.Status.RanVersion() == "" {
		return nil, nil
	}
	named := s.plan.NamedAndNotRendered()
	if len(named) == 0 {
		return nil, nil
	}
	applied, err := s.applied(ctx)
	if err != nil {
		return s.notRead(err, "the live objects could not be read, so the deletion of a Gateway is not checked"), nil
	}
	found := s.plan.PrunedGatewayFaults(ctx, s.Facts, named, applied)
	if len(found) > 0 && s.request.Baseline == nil {
		// While the reconciler blocks a stored change, other edits stay possible.
		stored := s.baseline.Plan(ctx)
		old := stored != nil && stored.Rendered != nil && slices.Equal(stored.NamedAndNotRendered(), named)
		found = finding.Soften(found, plan.NotByThisEdit(), func(finding.Fault) bool { return old })
	}
	return s.storedSuspended(found), nil
}
