package release

import (
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// rootCause returns the outcome that the Ready condition reports for a reconcile that has stopped.
//
// GitLab's pods tend to fail together, so a list of unready workloads does not tell the user where to
// start. If the reconcile is only waiting for pods, rootCause reports their common cause instead:
// a missing Secret, a changed Secret or failed migrations. Any other outcome is returned unchanged.
func rootCause(evidence Evidence, conditions []metav1.Condition, now time.Time) outcome.Outcome {
	result := evidence.Result
	wait, isWait := result.Outcome.(outcome.Wait)
	if !isWait {
		return result.Outcome
	}

	waitsForRollout := result.Stage == decision.CheckingWorkloads && wait.Reason == v2alpha1.ReasonWorkloadsNotReady
	waitsInUpgrade := wait.Reason == v2alpha1.ReasonUpgrading || wait.Reason == v2alpha1.ReasonInstanceUnhealthy
	if !waitsForRollout && !waitsInUpgrade {
		return wait
	}

	report := evidence.rollout().Report
	if missing := report.Where(isMissingMount); len(missing) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonMountedSecretMissing, Message: describeRows(missing)}
	}

	// An upgrade keeps its own message for every other cause.
	if waitsInUpgrade {
		return wait
	}

	restartAdvice := adviceForChangedSecret(report, conditions, now)
	if migrations := report.Where(isFailedMigration); len(migrations) > 0 {
		message := describeRows(migrations)
		if restartAdvice != "" {
			message = restartAdvice + "; " + message
		}
		return outcome.Refuse{Reason: v2alpha1.ReasonJobFailed, Message: message}
	}

	if restartAdvice != "" {
		return notReady(restartAdvice + "; the condition Available names the failing pods")
	}

	return wait
}

func isFailedMigration(row health.Row) bool {
	return row.State == health.Failed && row.IsMigrations()
}

// adviceForChangedSecret returns the message of the RestartRequired condition if a pod is failing that
// still has the old content of a Secret, such as a rotated database password. Otherwise it returns "".
func adviceForChangedSecret(report health.Report, conditions []metav1.Condition, now time.Time) string {
	restartRequired := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionRestartRequired)
	if restartRequired == nil {
		return ""
	}

	for _, row := range report {
		if row.FailsWithOldSecret(restartRequired, now) {
			return restartRequired.Message
		}
	}

	return ""
}
