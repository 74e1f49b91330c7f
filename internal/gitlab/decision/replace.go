package decision

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// ReplacesHop reports whether an upgrade path would replace an unfinished hop with a later patch. A hop is the upgrade
// to one chart version. For example, the user asks for 10.4.1 while the migrations of 10.4.0 are running.
//
// Such a patch would skip approval, window, preflight and backup.
// The caller therefore completes the hop first, unless MayReplaceHop allows the replacement.
func ReplacesHop(status *v2alpha1.GitLabCoreStatus, path []string) bool {
	attemptedVersion := status.RanVersion()
	if len(path) == 0 || attemptedVersion == status.Version {
		return false
	}

	isFirstInstall := status.Version == "" && status.BegunHop() == nil
	return !isFirstInstall && version.LaterPatch(path[0], attemptedVersion)
}

// MayReplaceHop reports whether a patch may be applied at once, in place of the unfinished hop.
// That is allowed if the user asks for it, or if a migration has failed, because the patch may be the fix.
func MayReplaceHop(core *v2alpha1.GitLabCore, patch string, jobs []Job) bool {
	requestedPatch := strings.TrimSpace(core.Annotations[v2alpha1.AnnotationReplaceHop])
	if requestedPatch == patch {
		return true
	}

	return slices.ContainsFunc(jobs, func(job Job) bool {
		return isRequiredMigration(core, job) && job.hasFailedOnItsOwn()
	})
}

// isRequiredMigration reports whether a Job is a migrations Job that the unfinished hop has to complete.
func isRequiredMigration(core *v2alpha1.GitLabCore, job Job) bool {
	if job.Version != core.Status.RanVersion() || job.Step.Prepares() {
		return false
	}

	if job.Step == v2alpha1.UpgradeBatchedMigrations {
		return core.Spec.Upgrade == nil || !core.Spec.Upgrade.SkipBatchedMigrationCheck
	}
	return true
}

// WaitingPatch returns the end of a status message about a patch that waits for the current hop,
// as in the path [10.4.0, 10.4.1]. It returns "" if the second version of the path is no such patch.
func WaitingPatch(core *v2alpha1.GitLabCore, path []string) string {
	if len(path) < 2 || !version.LaterPatch(path[1], path[0]) {
		return ""
	}

	patch := path[1]
	command := AnnotateCommand(core, v2alpha1.AnnotationReplaceHop, patch)
	return fmt.Sprintf(". Chart %s waits until this upgrade is complete, since no migration has failed. "+
		"To apply it at once, without approval, window, preflight and backup: %s", patch, command)
}
