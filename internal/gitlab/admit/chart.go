package admit

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// checkSurroundings checks the release against things outside it, such as the Secrets and routes that it needs and the
// chart versions that still get patches.
func checkSurroundings(ctx context.Context, s *subject) ([]finding.Fault, error) {
	return s.checkChart(ctx, &s.plan, gitlabchart.OfSurroundings), nil
}

// checkChange refuses a change that takes data, a server or the Gateway away from an existing GitLab instance.
func checkChange(ctx context.Context, s *subject) ([]finding.Fault, error) {
	faults := s.checkChart(ctx, &s.plan, gitlabchart.OfChange)
	return s.lowerIfSuspended(faults), nil
}

// checkChart runs one stage of package gitlabchart's checks, which apply to GitLab's chart whichever tool installs it.
// It returns nil for kinds other than GitLabCore.
func (s *subject) checkChart(ctx context.Context, releasePlan *plan.Plan, stage gitlabchart.Stage) []finding.Fault {
	if releasePlan.Release.Kind != plan.ReleaseKindGitLabCore {
		return nil
	}

	input := releasePlan.ChartInput()
	input.Current.VersionRefused = !s.hasCallerBaseline() && finding.Refused(s.faultsByCheck[gitLabVersionCheck])
	input.Previous = s.previousRelease(ctx)
	input.Previous.NeverServed = func() bool { return s.hasNeverServed(ctx) }
	input.Surroundings = releasePlan.Surroundings(ctx, s.Facts)

	// The released versions enable the warning about an unmaintained minor, which is for the user who picks a version.
	if stage == gitlabchart.OfSurroundings && s.isVersionEdit() {
		input.Surroundings.Released = plan.GitLabReleases(s.Facts).Versions
	}

	return gitlabchart.Check(input, stage)
}

// previousRelease describes the release that the change replaces. Its callbacks can render a chart or read the
// cluster, so that work is done only if a check needs it.
func (s *subject) previousRelease(ctx context.Context) gitlabchart.Previous {
	status := &s.core().Status
	request := decision.RequestOf(s.core().Spec.Version, s.plan.Target)

	return gitlabchart.Previous{
		Version:           status.RanVersion(),
		UpgradeBegun:      s.hasCallerBaseline() && status.BegunHop() != nil,
		ValuesPostponed:   decision.ValuesPostponed(status),
		RequestUnrecorded: request.IsNew(status, s.plan.Target),
		Edited:            func() gitlabchart.Revision { return s.baseline.Plan(ctx).Revision() },
		Running:           func() gitlabchart.Revision { return s.runningPlan(ctx).Revision() },
		Objects:           func() ([]*unstructured.Unstructured, error) { return s.readOwnedObjects(ctx) },
		LastRender:        func() []*unstructured.Unstructured { return s.lastRenderedObjects(ctx) },
		Bindings:          func() (binding.Set, error) { return s.readBindings(ctx) },
	}
}

// runningPlan returns the plan for the chart version that runs now. The plan is rendered on the first call.
func (s *subject) runningPlan(ctx context.Context) *plan.Plan {
	if s.running == nil {
		s.running = s.plan.Running(ctx, s.Tools, s.Facts, s.baseline.Plan(ctx))
	}
	return s.running
}

// readOwnedObjects returns the existing objects that belong to the release.
func (s *subject) readOwnedObjects(ctx context.Context) ([]*unstructured.Unstructured, error) {
	applied, err := s.applied(ctx)
	if err != nil {
		s.recordReadError(err)
	}

	isForeign := func(obj *unstructured.Unstructured) bool { return !s.plan.Owns(obj) }
	return slices.DeleteFunc(slices.Clone(applied.Objects), isForeign), err
}

// lastRenderedObjects returns the rendered objects of the previous release, or nil if they are unknown.
func (s *subject) lastRenderedObjects(ctx context.Context) []*unstructured.Unstructured {
	applied, _ := s.applied(ctx) // checkHazards reports a failed read.
	if applied.Stored == nil {
		return applied.Objects
	}

	storedRender := applied.Stored()
	if storedRender == nil {
		return nil
	}
	return storedRender.Objects
}

// hasNeverServed reports whether the version record shows a first installation that has not served yet.
func (s *subject) hasNeverServed(ctx context.Context) bool {
	if _, isFromFiles := s.baseline.(Planned); isFromFiles {
		return false // A version record among the files may be out of date.
	}

	record, _ := s.versionRecord(ctx) // checkDatabase reports a failed read.
	return record.NeverServed
}

// readBindings returns the recorded locations of the previous release's data, such as its database and buckets.
func (s *subject) readBindings(ctx context.Context) (binding.Set, error) {
	record, _ := s.versionRecord(ctx) // checkDatabase reports a failed read.

	bindings, err := s.baseline.Bindings(ctx, &s.plan, record)
	if err != nil {
		s.recordReadError(err)
		return bindings, err
	}

	// A new GitLabCore that takes over the database of another one has new Secrets and volumes on purpose.
	// But OpenBao still expects the addresses of the old instance.
	inheritsRecord := record.Owner != "" && record.Owner != s.plan.Release.Name
	if inheritsRecord && len(bindings.Places) == 0 && s.baseline.Plan(ctx).Revision().Rendered == nil {
		return record.Bindings.StoredByOpenBao(), nil
	}
	return bindings, nil
}
