package decision

import (
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// startBackup first brings the running release up to date, because the backup's pod is a copy of the live toolbox.
func (p preparation) startBackup() Action {
	applyIsStuck := p.Core.Status.Phase == v2alpha1.PhaseFailed || p.WorkloadsPostponed
	beginsAnyway := applyIsStuck && p.ignoresHealth(v2alpha1.UpgradePreflight)

	if p.hasValuesToApply() && !beginsAnyway {
		message := "the backup waits until the changed values are applied to chart " + p.Core.Status.Version
		if applyIsStuck {
			message += ". To begin anyway: " + p.ignoreCommand(v2alpha1.UpgradePreflight)
		}

		return p.applyBeforeBackup(message)
	}

	if rolling := p.rolloutsBeforeBackup(); len(rolling) > 0 {
		return p.applyBeforeBackup("the backup waits for a rollout: " + p.describe(rolling))
	}

	return p.start(StartBackup, v2alpha1.UpgradeBackup)
}

// hasValuesToApply reports whether values that are not postponed have yet to reach the running release.
func (p preparation) hasValuesToApply() bool {
	status := &p.Core.Status
	neverApplied := status.EffectiveValuesDigest == "" // A Helm release stays untouched until its upgrade begins.
	if neverApplied || p.RunningChartMissing || p.holdsValues() {
		return false
	}

	// The status has the digest of new values as soon as they are rendered, before their hooks and their apply.
	hooksOutdated := status.HooksValuesDigest != "" && status.HooksValuesDigest != status.EffectiveValuesDigest
	hooksPending := hooksOutdated || status.HooksVersion == ""
	applyFailed := p.lastReason(v2alpha1.ConditionAvailable) == v2alpha1.ReasonApplyFailed

	return p.ValuesChanged || hooksPending || applyFailed || p.WorkloadsPostponed
}

// rolloutsBeforeBackup returns the workloads that the backup needs and that still take on the values just applied.
// A later patch passes the health gate, so its backup would otherwise run while Gitaly restarts.
func (p preparation) rolloutsBeforeBackup() []Component {
	before := p.Core.Status.Upgrade
	if before == nil || before.Step != v2alpha1.UpgradeBackup || p.backupHadFailed() {
		return nil
	}
	if p.Now.Sub(before.StepStartedAt.Time) >= usualRollout {
		return nil
	}

	needed := p.unhealthyOf(append(repositories(), upgrade.ComponentToolbox)...)

	return slices.DeleteFunc(needed, func(c Component) bool { return c.Stuck })
}

func (p preparation) applyBeforeBackup(message string) Action {
	why := outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: message, After: startInterval}
	action := p.hold(v2alpha1.UpgradeBackup, why)

	if !action.Upgrade.ValuesHeld && !p.RunningChartMissing {
		action.Kind = HoldAndApplyValues
	}
	if p.backupHadFailed() {
		action.Upgrade.StepStartedAt = metav1.NewTime(p.Now)
	}

	return action
}

// editMayFix reports whether an edit since the creation of a backup Job would reach the next backup. Postponed values
// do not.
func (p preparation) editMayFix(job Job) bool {
	if p.holdsValues() {
		return job.OtherArgs
	}

	return job.Outdated
}

// postponedFixAdvice says how a fix in postponed values reaches the backup. It is empty if no values are postponed.
func (p preparation) postponedFixAdvice() string {
	if !p.holdsValues() {
		return ""
	}

	return ". To get a fix in the values to the backup, " + setRunningVersion(p.Core) +
		", wait for Ready, and then request the upgrade again"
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
