package admit

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// checkSurroundings looks for the Secrets, routes and patches that the rendered objects need.
func checkSurroundings(ctx context.Context, s *subject) ([]finding.Fault, error) {
	return s.checkChart(ctx, &s.plan, gitlabchart.OfSurroundings), nil
}

// checkChange keeps a change from taking away the data, a server or the Gateway of a GitLab that ran.
func checkChange(ctx context.Context, s *subject) ([]finding.Fault, error) {
	return s.storedSuspended(s.checkChart(ctx, &s.plan, gitlabchart.OfChange)), nil
}

// checkChart runs a stage of the rules about GitLab's chart on a plan of the subject.
func (s *subject) checkChart(ctx context.Context, p *plan.Plan, stage gitlabchart.Stage) []finding.Fault {
	if p.Release.Kind != plan.ReleaseKindGitLabCore {
		return nil
	}
	in := p.ChartInput()
	in.Current.VersionRefused = s.request.Baseline == nil && finding.Refused(s.found[gitLabVersionCheck])
	in.Previous = s.previousRelease(ctx)
	in.Surroundings = p.Surroundings(ctx, s.Facts)
	if stage == gitlabchart.OfSurroundings && s.writesVersion() {
		in.Surroundings.Released = plan.GitLabReleases(s.Facts).Versions
	}
	return gitlabchart.Check(in, stage)
}

// previousRelease reads the baseline as far as a rule asks for it, and notes a read that fails.
func (s *subject) previousRelease(ctx context.Context) gitlabchart.Previous {
	status := &s.core().Status
	return gitlabchart.Previous{
		Version:      status.RanVersion(),
		UpgradeBegun: s.request.Baseline != nil && status.BegunHop() != nil,
		Edited:       func() gitlabchart.Revision { return s.baseline.Plan(ctx).Revision() },
		Running:      func() gitlabchart.Revision { return s.runningPlan(ctx).Revision() },
		Objects: func() ([]*unstructured.Unstructured, error) {
			applied, err := s.applied(ctx)
			s.unread = cmp.Or(s.unread, err)
			isForeign := func(o *unstructured.Unstructured) bool { return !s.plan.Owns(o) }
			return slices.DeleteFunc(slices.Clone(applied.Objects), isForeign), err
		},
		LastRender: func() []*unstructured.Unstructured {
			applied, _ := s.applied(ctx) // checkHazards reports a read that fails.
			if applied.Stored == nil {
				return applied.Objects
			}
			if stored := applied.Stored(); stored != nil {
				return stored.Objects
			}
			return nil
		},
		Bindings: func() (binding.Set, error) {
			history, _ := s.record(ctx) // checkDatabase reports a record that cannot be read.
			recorded, err := s.baseline.Bindings(ctx, &s.plan, history)
			s.unread = cmp.Or(s.unread, err)
			return recorded, err
		},
	}
}

// runningPlan renders the chart that runs, once.
func (s *subject) runningPlan(ctx context.Context) *plan.Plan {
	if s.running == nil {
		s.running = s.plan.Running(ctx, s.Tools, s.Facts, s.baseline.Plan(ctx))
	}
	return s.running
}
