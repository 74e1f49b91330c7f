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
// whose past is unknown, an error that only a new chart causes, and one that only another object causes.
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

	if check.ratchets {
		appliedFaults, err := s.checkAppliedValues(ctx, check)
		if err != nil {
			return nil, err
		}
		faults = finding.Ratchet(appliedFaults, faults)
	}

	status := s.resource.Object().GetReleaseStatus()
	if status.Version == "" || status.Version == s.plan.Target {
		return faults, nil
	}

	running, err := s.withRunningChart()
	if err != nil {
		return nil, err
	}
	runningFaults, err := running.runWithoutRatchet(ctx, check)
	if err != nil {
		return nil, err
	}

	// New values that the running chart cannot take are an edit of their own.
	lacksNeededRender := check.needs == rendered && running.plan.Rendered == nil
	isComparable := running.plan.Chart != nil && !lacksNeededRender
	if !isComparable && status.WrittenValuesDigest != s.plan.WrittenDigest() {
		return faults, nil
	}
	return gitlabchart.LowerIfCausedByChart(faults, runningFaults), nil
}

// checkAppliedValues returns the preventive errors that the running chart and its values have by now. No apply records
// such an error if a Secret changes while other values are postponed.
func (s *subject) checkAppliedValues(ctx context.Context, check check) ([]finding.Fault, error) {
	asApplied, err := s.withAppliedValues(ctx)
	if err != nil || asApplied == nil {
		return nil, err
	}

	faults, err := asApplied.runWithoutRatchet(ctx, check)
	return slices.DeleteFunc(faults, func(fault finding.Fault) bool { return !fault.IsPreventiveError() }), err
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

// withRunningChart returns the resource under review with the chart that runs now.
func (s *subject) withRunningChart() (*subject, error) {
	if s.onRunningChart != nil {
		return s.onRunningChart, nil
	}

	version := s.resource.Object().GetReleaseStatus().Version
	inputs, err := s.plan.At(s.Facts, version)
	if err != nil {
		return nil, fmt.Errorf("open the running chart %s: %w", version, err)
	}

	s.onRunningChart, err = s.subjectWith(inputs)
	return s.onRunningChart, err
}

// withAppliedValues returns the GitLabCore under review with the chart and the values that run now.
// It returns nil if those values are unknown, or if the review is about the same chart and values.
func (s *subject) withAppliedValues(ctx context.Context) (*subject, error) {
	status := s.resource.Object().GetReleaseStatus()
	isAsApplied := status.RanVersion() == s.plan.Target && status.WrittenValuesDigest == s.plan.WrittenDigest()
	if s.asApplied != nil || isAsApplied {
		return s.asApplied, nil
	}

	written := s.baseline.Written(ctx)
	if written == nil {
		return nil, nil
	}

	running, err := s.plan.At(s.Facts, status.RanVersion())
	if err != nil {
		return nil, fmt.Errorf("open the running chart %s: %w", status.RanVersion(), err)
	}

	// The applied spec.upgrade is not stored, so a gap in the backup before an upgrade is not excused.
	core := s.core().DeepCopy()
	core.Spec.Upgrade = nil
	running.Resource = plan.OfGitLabCore(core)

	inputs, err := running.WithWritten(ctx, s.Facts, *written)
	if err != nil {
		return nil, fmt.Errorf("read what the applied values refer to: %w", err)
	}

	s.asApplied, err = s.subjectWith(inputs)
	return s.asApplied, err
}

// subjectWith returns a subject with other inputs and the same baseline.
func (s *subject) subjectWith(inputs plan.Inputs) (*subject, error) {
	return s.subjectOf(Request{Inputs: &inputs, Baseline: s.baseline, files: s.request.files})
}

// runWithoutRatchet returns the findings of one check as it reports them. A render without an answer is an error.
func (s *subject) runWithoutRatchet(ctx context.Context, check check) ([]finding.Fault, error) {
	if err := s.prepare(ctx, check.needs); err != nil {
		return nil, err
	}
	if chartcheck.IsSkipped(s.plan.RenderErr) {
		return nil, fmt.Errorf("render the running chart %s: %w", s.plan.Target, context.DeadlineExceeded)
	}
	return check.run(ctx, s)
}
