package admit

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// recoverVersion gives a GitLabCore the version that its namespace has on record: a resource that
// is created over an existing instance is checked like an update of it.
func (s *subject) recoverVersion(ctx context.Context, next plan.Object) error {
	core, ok := next.(*v2alpha1.GitLabCore)
	if !ok {
		return nil
	}

	old, updates := s.before.(*v2alpha1.GitLabCore)
	if !updates {
		// The status of a new resource, such as one from a backup, is dropped by the API server and hides no record.
		old = &v2alpha1.GitLabCore{ObjectMeta: core.ObjectMeta, Spec: core.Spec}
	}

	found, err := plan.Recover(ctx, s.Facts, old)
	if found.Problem != "" {
		s.unrecovered = []finding.Fault{
			chartcheck.Fault(finding.Error, finding.VersionInvalid, "spec.version", found.Problem),
		}
	}
	if err != nil || found.Source == "" {
		return err
	}

	found.Restore(&core.Status)
	found.Restore(&old.Status)
	s.before = old
	return nil
}

// checkPath returns what the charts on the way to the target refuse, the routes that they lose, and
// what is wrong with the backup before them.
func checkPath(ctx context.Context, s *subject) ([]finding.Fault, error) {
	backup := s.plan.BackupFaults(func() *plan.Plan { return s.runningPlan(ctx) })
	if s.plan.Rendered == nil {
		return backup, nil
	}
	upgrade := func(step *plan.Plan) []finding.Fault { return s.checkChart(ctx, step, gitlabchart.OfUpgrade) }
	return append(
		backup,
		s.plan.RenderPath(ctx, s.Tools, slices.Concat(s.found[valuesCheck], s.rendering), upgrade)...), nil
}
