package decision

import (
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// decideBackup drives the backup that precedes a hop, which is the upgrade to the next chart version.
// It returns the zero Action if the upgrade has a recent backup or needs none.
//
// While the hop waits for approval, its window or a healthy instance, no backup is started, and only a running or
// failed backup is reported. A backup that is at work is never replaced.
func (p preparation) decideBackup() Action {
	enabled := p.spec.Backup != nil && p.spec.Backup.Enabled

	job, exists := p.findStepJob(v2alpha1.UpgradeBackup)
	if !exists {
		if enabled && p.gatesOpen && !p.canReuseEarlierBackup() {
			return p.startBackup()
		}
		return Action{}
	}

	switch {
	case !enabled:
		return p.deleteJob(job)
	case job.State == readiness.Complete:
		return p.decideCompleteBackup(job)
	case job.State == readiness.Failed:
		return p.decideFailedBackup(job)
	default:
		return p.decideUnfinishedBackup(job)
	}
}

// canReuseEarlierBackup reports whether the backup of an earlier hop also covers this hop. A new major version gets
// its own backup, because it may remove the store of the earlier backup, as chart 10 does with the bundled MinIO.
func (d decider) canReuseEarlierBackup() bool {
	runningMajor, _, _ := strings.Cut(d.Core.Status.Version, ".")
	sameMajor := strings.HasPrefix(d.hop.Version, runningMajor+".")
	return sameMajor && d.Now.Sub(d.LastBackup) < maxResultAge
}

// decideCompleteBackup replaces a backup that is too old, or that did not verify its archive.
func (p preparation) decideCompleteBackup(job Job) Action {
	unusable := p.Now.Sub(job.At) >= maxResultAge || job.Unverified
	if unusable && p.gatesOpen {
		return p.deleteJob(job)
	}
	return Action{}
}

// decideFailedBackup deletes a failed backup Job if a retry is due, and otherwise reports the failure.
func (p preparation) decideFailedBackup(job Job) Action {
	if job.Evicted {
		return p.deleteJob(job)
	}

	// Only the user repeats a backup that has filled a disk, because each attempt can get Gitaly evicted.
	retryIsDue := p.Now.Sub(job.At) >= maxResultAge && !job.FilledDisk
	retry := retryIsDue || p.userWantsRetry(job)
	if retry && p.gatesOpen {
		return p.deleteJob(job)
	}

	return p.failBackup(job, job.Message+job.Logs, Failure{Finding: job.Message})
}

// decideUnfinishedBackup waits for a backup Job, unless its pod cannot start.
func (p preparation) decideUnfinishedBackup(job Job) Action {
	obstacle := p.describeObstacle(job)
	if obstacle == "" {
		return p.waitForJob(job)
	}
	if p.userWantsRetry(job) && p.gatesOpen {
		return p.deleteJob(job)
	}

	return p.failBackup(job, obstacle, startFailure(job, obstacle))
}

// userWantsRetry reports whether the user has requested a reconcile, or made an edit that would reach a new backup.
func (p preparation) userWantsRetry(job Job) bool {
	if p.Requested {
		return true
	}
	if p.mustPostponeValues() { // Postponed values do not reach the backup, but its arguments do.
		return job.OtherArgs
	}
	return job.Outdated
}

// failBackup postpones the hop with the reason BackupFailed, and adds the user's options to the message.
func (p preparation) failBackup(job Job, message string, failure Failure) Action {
	if p.mustPostponeValues() {
		message += ". To get a fix in the values to the backup, " + pinVersionAdvice(p.Core) +
			", revert any values that need the newer chart, wait for Ready, and then request the upgrade again"
	}

	workaround := "set spec.upgrade.backup.enabled to false to continue without a backup"
	if len(p.unhealthyAmong(repositoryApps())) > 0 {
		workaround = "leave out the repositories with [--skip, repositories] in spec.upgrade.backup.extraArgs, or " +
			workaround
	}
	message += p.unhealthyWorkloadsHint(workaround)

	action := p.postpone(v2alpha1.UpgradeBackup, outcome.Refuse{
		Reason:  v2alpha1.ReasonBackupFailed,
		Message: readiness.WithRerun(message, p.Core.Namespace, job.Name),
	})
	action.Failure = &failure
	return action
}

// startBackup starts the backup once the running release has the current values.
// The values come first because the backup's pod is a copy of the live toolbox pod.
func (p preparation) startBackup() Action {
	applyIsStuck := p.Core.Status.Phase == v2alpha1.PhaseFailed || p.WorkloadsPostponed
	beginsAnyway := applyIsStuck && p.ignoresHealth(v2alpha1.UpgradePreflight)

	if p.hasValuesToApply() && !beginsAnyway {
		message := "the backup waits until the changed values are applied to chart " + p.Core.Status.Version
		if applyIsStuck {
			message += ". To begin anyway: " + p.ignoreHealthCommand(v2alpha1.UpgradePreflight)
		}

		return p.applyBeforeBackup(message)
	}

	if rolling := p.rolloutsBeforeBackup(); len(rolling) > 0 {
		return p.applyBeforeBackup("the backup waits for a rollout: " + p.describeComponents(rolling))
	}

	return p.startJob(StartBackup, v2alpha1.UpgradeBackup)
}

// hasValuesToApply reports whether values that are not postponed have yet to reach the running release.
func (p preparation) hasValuesToApply() bool {
	status := &p.Core.Status
	neverApplied := status.EffectiveValuesDigest == "" // A Helm release stays untouched until its upgrade begins.
	if neverApplied || !p.canApplyValues() {
		return false
	}

	// ValuesChanged is not enough: an apply may be incomplete, and older operators recorded values before their hooks.
	hooksOutdated := status.HooksValuesDigest != "" && status.HooksValuesDigest != status.EffectiveValuesDigest
	hooksPending := hooksOutdated || status.HooksVersion == ""
	applyFailed := p.lastReason(v2alpha1.ConditionAvailable) == v2alpha1.ReasonApplyFailed

	return p.ValuesChanged || hooksPending || applyFailed || p.WorkloadsPostponed
}

// rolloutsBeforeBackup returns the workloads that the backup needs and that are still rolling out new values.
// A patch upgrade may begin on an unhealthy instance, so its backup would otherwise run while Gitaly restarts.
func (p preparation) rolloutsBeforeBackup() []Component {
	previous := p.Core.Status.Upgrade
	if previous == nil || previous.Step != v2alpha1.UpgradeBackup || p.backupHadFailed() {
		return nil
	}
	if p.Now.Sub(previous.StepStartedAt.Time) >= usualRolloutTime {
		return nil
	}

	neededApps := append(repositoryApps(), upgrade.ComponentToolbox)
	return slices.DeleteFunc(p.unhealthyAmong(neededApps), func(c Component) bool { return c.Stuck })
}

// applyBeforeBackup postpones the backup, and applies the current values to the running version if it can.
func (p preparation) applyBeforeBackup(message string) Action {
	wait := outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: message, After: startPollInterval}
	action := p.postpone(v2alpha1.UpgradeBackup, wait)

	if p.canApplyValues() {
		action.Kind = HoldAndApplyValues
	}
	if p.backupHadFailed() { // A new attempt gets the full time for its rollouts.
		action.Upgrade.StepStartedAt = metav1.NewTime(p.Now)
	}

	return action
}

func (p preparation) backupHadFailed() bool {
	return p.lastReason(v2alpha1.ConditionUpgradeable) == v2alpha1.ReasonBackupFailed
}

// lastReason returns the reason that the last reconcile gave a condition.
func (p preparation) lastReason(conditionType string) string {
	if c := apimeta.FindStatusCondition(p.Core.Status.Conditions, conditionType); c != nil {
		return c.Reason
	}
	return ""
}
