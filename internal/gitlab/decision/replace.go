package decision

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// ReplacesHop reports whether a path begins with a later patch of a hop that has begun. That patch
// would pass no gate, so unless MayReplaceHop allows it, the hop goes before it.
func ReplacesHop(s *v2alpha1.GitLabCoreStatus, path []string) bool {
	begun := s.RanVersion() != s.Version && (s.Version != "" || s.BegunHop() != nil)
	return begun && len(path) > 0 && version.LaterPatch(path[0], s.RanVersion())
}

// MayReplaceHop reports whether a patch is applied at once: a migration of the hop has failed for
// good, which the patch may fix, or a person has asked for it.
func MayReplaceHop(core *v2alpha1.GitLabCore, patch string, jobs []Job) bool {
	if strings.TrimSpace(core.Annotations[v2alpha1.AnnotationReplaceHop]) == patch {
		return true
	}
	skipsBatched := core.Spec.Upgrade != nil && core.Spec.Upgrade.SkipBatchedMigrationCheck
	return slices.ContainsFunc(jobs, func(job Job) bool {
		if job.Version != core.Status.RanVersion() || job.Step.Prepares() ||
			(skipsBatched && job.Step == v2alpha1.UpgradeBatchedMigrations) {
			return false
		}
		return job.State == readiness.Failed && !job.Evicted
	})
}

// WaitingPatch says that the second chart of a path is a patch that waits for the first. It is
// empty for any other path.
func WaitingPatch(core *v2alpha1.GitLabCore, path []string) string {
	if len(path) < 2 || !version.LaterPatch(path[1], path[0]) {
		return ""
	}
	return fmt.Sprintf(
		". Chart %s waits until this upgrade is complete, since no migration has failed. To apply it at once, without approval, window, preflight and backup: %s",
		path[1],
		AnnotateCommand(core, v2alpha1.AnnotationReplaceHop, path[1]),
	)
}
