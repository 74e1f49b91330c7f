package admit

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// spareRunningRelease lowers the preventive errors of a check that no edit has brought upon a running release.
//
// Ratcheting and the record of the last apply excuse the errors that a release is known to have. This covers a release
// whose past is unknown, and an error that only a new chart causes.
func (s *subject) spareRunningRelease(
	ctx context.Context, check check, faults []finding.Fault,
) ([]finding.Fault, error) {
	if !slices.ContainsFunc(faults, finding.Fault.IsPreventiveError) {
		return faults, nil
	}

	if s.runsWithoutRecord(ctx) {
		reason := finding.Because("the release may have run like this before")
		return finding.Soften(slices.Clone(faults), reason, finding.Fault.IsPreventiveError), nil
	}

	status := s.resource.Object().GetReleaseStatus()
	if status.Version == "" || status.Version == s.plan.Target {
		return faults, nil
	}

	running, err := s.withRunningChart(ctx, check.needs)
	if err != nil {
		return nil, err
	}

	// New values that the running chart cannot take are an edit of their own.
	lacksNeededRender := check.needs == rendered && running.plan.Rendered == nil
	isComparable := running.plan.Chart != nil && !lacksNeededRender
	if !isComparable && status.WrittenValuesDigest != s.plan.WrittenDigest() {
		return faults, nil
	}

	runningFaults, err := check.run(ctx, running)
	if err != nil {
		return nil, err
	}
	return gitlabchart.LowerIfCausedByChart(faults, runningFaults), nil
}

// runsWithoutRecord reports whether the release exists although its resource has no record of an apply, as after a
// restore or an adoption. Faking that gains nothing, since the author of a spec can get past any preventive error.
func (s *subject) runsWithoutRecord(ctx context.Context) bool {
	status := s.resource.Object().GetReleaseStatus()
	canCompare := s.request.Old != nil || status.EffectiveValuesDigest != ""
	if canCompare || s.plan.Audience == plan.FileOwner {
		return false
	}
	if status.RanVersion() != "" {
		return true
	}

	// Only a GitLabCore has a version record, from which the status is recovered.
	live, err := s.Facts.Live(ctx, s.plan.Release)
	if err != nil {
		s.recordReadError(err)
	}
	return slices.ContainsFunc(live, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "Deployment" && s.plan.Owns(obj)
	})
}

// withRunningChart returns the resource under review with the chart that runs now, prepared up to the wanted stage.
func (s *subject) withRunningChart(ctx context.Context, wanted stage) (*subject, error) {
	version := s.resource.Object().GetReleaseStatus().Version
	if s.onRunningChart == nil {
		inputs, err := s.plan.At(s.Facts, version)
		if err != nil {
			return nil, fmt.Errorf("open the running chart %s: %w", version, err)
		}

		s.onRunningChart, err = s.subjectOf(Request{Inputs: &inputs, Baseline: s.baseline, files: s.request.files})
		if err != nil {
			return nil, err
		}
	}

	if err := s.onRunningChart.prepare(ctx, wanted); err != nil {
		return nil, err
	}
	if chartcheck.IsSkipped(s.onRunningChart.plan.RenderErr) {
		return nil, fmt.Errorf("render the running chart %s: %w", version, context.DeadlineExceeded)
	}
	return s.onRunningChart, nil
}
