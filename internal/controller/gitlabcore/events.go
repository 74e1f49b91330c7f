package gitlabcore

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// notice is a Kubernetes event.
type notice struct{ eventType, reason, action, message string }

func upgradeNotice(reason, message string) notice {
	return notice{corev1.EventTypeNormal, reason, "Upgrade", message}
}

func upgradeWarning(reason, message string) notice {
	return notice{corev1.EventTypeWarning, reason, "Upgrade", message}
}

// statusEvents returns an event for each state that begins with the new status.
func (in *reportInput) statusEvents(next *v2alpha1.GitLabCoreStatus) (events []notice) {
	old := &in.core.Status
	if next.TargetVersion != "" && old.TargetVersion != "" && old.TargetVersion != next.TargetVersion {
		events = append(events, notice{corev1.EventTypeNormal, v2alpha1.EventTargetVersionChanged, "Resolve",
			fmt.Sprintf("the target version changed from %s to %s", old.TargetVersion, next.TargetVersion)})
	}
	if hop := next.BegunHop(); hop != nil && (old.BegunHop() == nil || old.Upgrade.Version != hop.Version) {
		events = append(
			events,
			upgradeNotice(
				v2alpha1.EventUpgradeStarted,
				fmt.Sprintf("upgrading %s (%d of %d)", decision.FromTo(old.Version, hop.Version), hop.Hop, hop.Hops),
			),
		)
	}
	if in.hop() != nil && old.Version != next.Version {
		events = append(
			events,
			upgradeNotice(v2alpha1.EventUpgradeComplete, "upgraded "+decision.FromTo(old.Version, next.Version)),
		)
	}

	for _, told := range []struct {
		condition, event string
		reasons          []string
	}{
		{v2alpha1.ConditionInitialized, v2alpha1.EventConfigError, []string{
			v2alpha1.ReasonRenderFailed, v2alpha1.ReasonAdmissionRefused, v2alpha1.ReasonDuplicateObject, v2alpha1.ReasonValuesReferenceInvalid,
		}},
		{v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost, []string{v2alpha1.ReasonSecretLost}},
		{v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretMissing, []string{v2alpha1.ReasonSecretMissing}},
		{v2alpha1.ConditionKeysPresent, v2alpha1.ReasonLossAccepted, []string{v2alpha1.ReasonLossAccepted}},
		{v2alpha1.ConditionUpgradeable, v2alpha1.EventDowngradeRefused, []string{v2alpha1.ReasonDowngradeRefused}},
		{v2alpha1.ConditionUpgradeable, v2alpha1.EventPreflightRejected, []string{v2alpha1.ReasonPreflightRejected}},
		{v2alpha1.ConditionUpgradeable, v2alpha1.EventUpgradeBlocked, []string{
			v2alpha1.ReasonUpgradePathBroken, v2alpha1.ReasonChartUnavailable, v2alpha1.ReasonChartPullFailed, v2alpha1.ReasonRepositoryUnreachable,
		}},
		{v2alpha1.ConditionProgressing, v2alpha1.EventMigrationsFailed, []string{v2alpha1.ReasonMigrationsFailed}},
		{v2alpha1.ConditionProgressing, v2alpha1.EventBatchedMigrationsCheckFailed, []string{v2alpha1.ReasonBatchedMigrationsCheckFailed}},
	} {
		if c := reconciler.NewFailure(in.next.Conditions, next.Conditions, told.condition, told.reasons...); c != nil {
			events = append(events, notice{corev1.EventTypeWarning, told.event, "Reconcile", c.Message})
		}
	}

	for _, name := range in.done.protection.Rotated {
		events = append(events, upgradeWarning(
			v2alpha1.ReasonSecretChanged,
			"Secret "+name+" has new SSH host keys. Once GitLab Shell has restarted, SSH clients report a changed host key",
		))
	}

	return events
}

// waitingEvents are about a hop that has not begun. A failure that a retry finds again gets no second event.
func (in *reportInput) waitingEvents(next *v2alpha1.GitLabCoreStatus) (events []notice) {
	old := &in.core.Status
	waited := old.Upgrade != nil && old.Upgrade.Step.Prepares()
	dropped := next.Upgrade == nil && next.Version == old.Version
	if _, valid := in.upgradeable().(outcome.Continue); waited && dropped && valid {
		events = append(
			events,
			upgradeNotice(v2alpha1.EventUpgradeCanceled, "the upgrade to chart "+old.Upgrade.Version+" is canceled"),
		)
	}

	was := apimeta.FindStatusCondition(old.Conditions, v2alpha1.ConditionUpgradeable)
	is := apimeta.FindStatusCondition(next.Conditions, v2alpha1.ConditionUpgradeable)
	failed := is != nil && (is.Reason == v2alpha1.ReasonPreflightFailed || is.Reason == v2alpha1.ReasonBackupFailed)
	failure := in.done.upgraded.Failure
	otherFinding := failure != nil && cmp.Or(in.observed.lastFailure, failure).Finding != failure.Finding
	if failed && (was == nil || was.Reason != is.Reason || otherFinding) {
		events = append(events, upgradeWarning(is.Reason, is.Message))
	}

	return events
}

func backupEvent(version string, result upgrade.Result, warning string) notice {
	message := fmt.Sprintf("chart %s is backed up to %s", version, result.Archive)
	if result.Archive == "" {
		message = fmt.Sprintf("the backup Job of chart %s succeeded", version)
	}
	if warning != "" {
		message += "; " + warning
	}
	if result.NotVerified != "" {
		return upgradeWarning(v2alpha1.EventBackupComplete, message)
	}
	return upgradeNotice(v2alpha1.EventBackupComplete, message)
}
