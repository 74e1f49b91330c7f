package admit

import (
	"context"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// checkAddresses warns of addresses that do not work from outside, when an instance is created and
// when a change breaks one. An instance that runs with such a gap may have a route that we cannot
// see.
func checkAddresses(ctx context.Context, s *subject) ([]finding.Fault, error) {
	found := s.checkChart(ctx, &s.plan, gitlabchart.OfAddresses)
	if len(found) == 0 {
		return nil, nil
	}

	had := s.addressFaultsBefore(ctx, found)
	// The reconciler goes on warning of a gap until it is closed.
	warning := apimeta.FindStatusCondition(s.core().Status.Conditions, v2alpha1.ConditionConfigWarning)
	return slices.DeleteFunc(found, func(f finding.Fault) bool {
		if s.request.Baseline != nil && warning != nil {
			warnedOfThis := warning.Reason == string(f.Code)
			warnedOfSeveral := warning.Reason == v2alpha1.ConditionConfigWarning
			if warnedOfThis || warnedOfSeveral {
				return false
			}
		}
		return slices.ContainsFunc(had, func(old finding.Fault) bool {
			return old.Code == f.Code && old.Value == f.Value
		})
	}), nil
}

// addressFaultsBefore returns the gaps of the release that the plan replaces, given those of the plan.
func (s *subject) addressFaultsBefore(ctx context.Context, now []finding.Fault) []finding.Fault {
	if before := s.baseline.Plan(ctx); before != nil {
		return s.checkChart(ctx, before, gitlabchart.OfAddresses)
	}

	status := s.core().Status
	if s.request.Baseline == nil || status.RanVersion() == "" {
		return nil
	}

	applied, err := s.applied(ctx) // checkHazards reports a read that fails.
	if err != nil || (status.Version == s.plan.Target && status.EffectiveValuesDigest == s.plan.ValuesDigest()) {
		return slices.Clone(now)
	}
	if applied.Stored == nil {
		return nil
	}

	// The reconciler has the objects that it applied last, and not their values.
	before := s.plan
	before.Rendered = applied.Stored()
	return s.checkChart(ctx, &before, gitlabchart.OfAddresses)
}
