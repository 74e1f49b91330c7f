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

// checkPath checks an upgrade before it begins. GitLab is upgraded one minor at a time, so every chart on the way must
// accept the values and keep the instance's routes. The backup before the upgrade must also be possible.
func checkPath(ctx context.Context, s *subject) ([]finding.Fault, error) {
	runningPlan := func() *plan.Plan { return s.runningPlan(ctx) }
	backupFaults := s.plan.BackupFaults(runningPlan)
	if s.plan.Rendered == nil {
		return backupFaults, nil
	}

	checkStep := func(step *plan.Plan) []finding.Fault { return s.checkChart(ctx, step, gitlabchart.OfUpgrade) }
	alreadyReported := slices.Concat(s.faultsByCheck[valuesCheck], s.renderFaults)
	pathFaults := s.plan.RenderPath(ctx, s.Tools, alreadyReported, checkStep)

	return append(backupFaults, pathFaults...), nil
}

// recoverVersion fills in a GitLabCore's status with the version that the ConfigMaps of its namespace have recorded.
// A resource that is created over an existing instance is then checked like an update, so it cannot downgrade GitLab.
func (s *subject) recoverVersion(ctx context.Context) error {
	core, isCore := s.resource.Object().(*v2alpha1.GitLabCore)
	if !isCore {
		return nil
	}

	oldCore, isUpdate := s.oldResource.(*v2alpha1.GitLabCore)
	if !isUpdate {
		// A manifest from a backup can have a status. The API server drops it on create, so it is ignored here too.
		oldCore = &v2alpha1.GitLabCore{ObjectMeta: core.ObjectMeta, Spec: core.Spec}
	}

	recovery, err := plan.Recover(ctx, s.Facts, oldCore)
	if err != nil {
		return err
	}
	if recovery.Problem != "" {
		s.recoveryFaults = []finding.Fault{
			chartcheck.Fault(finding.Error, finding.VersionInvalid, "spec.version", recovery.Problem),
		}
	}
	if recovery.Source == "" {
		return nil // No ConfigMap has a later version than the status.
	}

	recovery.Restore(&core.Status)
	recovery.Restore(&oldCore.Status)
	s.oldResource = oldCore
	return nil
}
