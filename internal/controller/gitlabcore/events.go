package gitlabcore

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// notice is a Kubernetes event that has not been sent yet. Events are derived from the difference between
// the old and the new status, and are sent only once the new status is stored.
type notice struct {
	eventType string
	reason    string
	action    string
	message   string
}

func upgradeNotice(reason, message string) notice {
	return notice{eventType: corev1.EventTypeNormal, reason: reason, action: "Upgrade", message: message}
}

func upgradeWarning(reason, message string) notice {
	return notice{eventType: corev1.EventTypeWarning, reason: reason, action: "Upgrade", message: message}
}

// statusEvents returns the events about new versions, new failures and changed SSH host keys.
func (in *reportInput) statusEvents(newStatus *v2alpha1.GitLabCoreStatus) []notice {
	events := in.versionEvents(newStatus)

	oldConditions := in.next.Conditions
	for _, rule := range failureRules() {
		failure := reconciler.NewFailure(oldConditions, newStatus.Conditions, rule.condition, rule.reasons...)
		if failure == nil {
			continue
		}
		events = append(events, notice{
			eventType: corev1.EventTypeWarning,
			reason:    rule.event,
			action:    "Reconcile",
			message:   failure.Message,
		})
	}

	for _, secretName := range in.done.protection.Rotated {
		message := "Secret " + secretName + " has new SSH host keys. " +
			"Once GitLab Shell has restarted, SSH clients report a changed host key"
		events = append(events, upgradeWarning(v2alpha1.ReasonSecretChanged, message))
	}

	return events
}

// versionEvents reports a new target version, and the start and the end of each hop. A hop is the upgrade
// from one chart version to the next on the way to the target.
func (in *reportInput) versionEvents(newStatus *v2alpha1.GitLabCoreStatus) []notice {
	oldStatus := &in.core.Status
	var events []notice

	oldTarget := oldStatus.TargetVersion
	newTarget := newStatus.TargetVersion
	if oldTarget != "" && newTarget != "" && oldTarget != newTarget {
		events = append(events, notice{
			eventType: corev1.EventTypeNormal,
			reason:    v2alpha1.EventTargetVersionChanged,
			action:    "Resolve",
			message:   fmt.Sprintf("the target version changed from %s to %s", oldTarget, newTarget),
		})
	}

	if hop := newStatus.BegunHop(); hop != nil {
		alreadyReported := oldStatus.BegunHop() != nil && oldStatus.Upgrade.Version == hop.Version
		if !alreadyReported {
			versions := decision.FromTo(oldStatus.Version, hop.Version)
			message := fmt.Sprintf("upgrading %s (%d of %d)", versions, hop.Hop, hop.Hops)
			events = append(events, upgradeNotice(v2alpha1.EventUpgradeStarted, message))
		}
	}

	if in.hop() != nil && oldStatus.Version != newStatus.Version {
		message := "upgraded " + decision.FromTo(oldStatus.Version, newStatus.Version)
		events = append(events, upgradeNotice(v2alpha1.EventUpgradeComplete, message))
	}

	return events
}

// pendingUpgradeEvents returns the events about a hop that has not begun: it was canceled, or its
// preflight or backup has failed.
func (in *reportInput) pendingUpgradeEvents(newStatus *v2alpha1.GitLabCoreStatus) []notice {
	oldStatus := &in.core.Status
	var events []notice

	wasPending := oldStatus.Upgrade != nil && oldStatus.Upgrade.Step.Prepares()
	isDropped := newStatus.Upgrade == nil && newStatus.Version == oldStatus.Version
	_, requestIsValid := in.upgradeable().(outcome.Continue)
	if wasPending && isDropped && requestIsValid {
		message := "the upgrade to chart " + oldStatus.Upgrade.Version + " is canceled"
		events = append(events, upgradeNotice(v2alpha1.EventUpgradeCanceled, message))
	}

	upgradeable := apimeta.FindStatusCondition(newStatus.Conditions, v2alpha1.ConditionUpgradeable)
	if upgradeable != nil && in.isNewPreparationFailure(upgradeable.Reason) {
		events = append(events, upgradeWarning(upgradeable.Reason, upgradeable.Message))
	}

	return events
}

// isNewPreparationFailure reports whether a reason of the Upgradeable condition stands for a failed preflight
// or backup that has had no event yet. A retry that finds the same problem gets no second event.
func (in *reportInput) isNewPreparationFailure(reason string) bool {
	if reason != v2alpha1.ReasonPreflightFailed && reason != v2alpha1.ReasonBackupFailed {
		return false
	}

	previous := apimeta.FindStatusCondition(in.core.Status.Conditions, v2alpha1.ConditionUpgradeable)
	if previous == nil || previous.Reason != reason {
		return true
	}

	oldFailure := in.observed.lastFailure
	newFailure := in.done.upgraded.Failure
	return oldFailure != nil && newFailure != nil && oldFailure.Finding != newFailure.Finding
}

// backupEvent returns the event for a completed backup. It is a warning if the archive was not verified.
func backupEvent(chartVersion string, result upgrade.Result, warning string) notice {
	message := fmt.Sprintf("the backup Job of chart %s succeeded", chartVersion)
	if result.Archive != "" {
		message = fmt.Sprintf("chart %s is backed up to %s", chartVersion, result.Archive)
	}
	if warning != "" {
		message += "; " + warning
	}

	if result.NotVerified != "" {
		return upgradeWarning(v2alpha1.EventBackupComplete, message)
	}
	return upgradeNotice(v2alpha1.EventBackupComplete, message)
}

// failureRule names the Warning event for a condition that begins to fail with one of the reasons.
type failureRule struct {
	event     string
	condition string
	reasons   []string
}

func failureRules() []failureRule {
	rule := func(event, conditionType string, reasons ...string) failureRule {
		return failureRule{event: event, condition: conditionType, reasons: reasons}
	}

	return []failureRule{
		rule(v2alpha1.EventConfigError, v2alpha1.ConditionInitialized,
			v2alpha1.ReasonRenderFailed, v2alpha1.ReasonAdmissionRefused,
			v2alpha1.ReasonDuplicateObject, v2alpha1.ReasonValuesReferenceInvalid),

		// These events have the same reason as their condition.
		rule(v2alpha1.ReasonSecretLost, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost),
		rule(v2alpha1.ReasonSecretMissing, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretMissing),
		rule(v2alpha1.ReasonLossAccepted, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonLossAccepted),

		rule(v2alpha1.EventDowngradeRefused, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonDowngradeRefused),
		rule(v2alpha1.EventPreflightRejected, v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected),
		rule(v2alpha1.EventUpgradeBlocked, v2alpha1.ConditionUpgradeable,
			v2alpha1.ReasonUpgradePathBroken, v2alpha1.ReasonChartUnavailable,
			v2alpha1.ReasonChartPullFailed, v2alpha1.ReasonRepositoryUnreachable),

		rule(v2alpha1.EventMigrationsFailed, v2alpha1.ConditionProgressing, v2alpha1.ReasonMigrationsFailed),
		rule(v2alpha1.EventBatchedMigrationsCheckFailed, v2alpha1.ConditionProgressing,
			v2alpha1.ReasonBatchedMigrationsCheckFailed),
	}
}
