package release

import (
	"slices"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// rootCause returns the outcome that Ready reports for a reconcile that has stopped. If the reconcile only waits for
// workloads, that is the failure which those workloads wait for.
func rootCause(e Evidence, conditions []metav1.Condition, now time.Time) outcome.Outcome {
	wait, waits := e.Result.Outcome.(outcome.Wait)
	if !waits {
		return e.Result.Outcome
	}

	report := e.rollout().Report
	awaitsRollout := e.Result.Stage == decision.CheckingWorkloads && wait.Reason == v2alpha1.ReasonWorkloadsNotReady
	upgradeAwaitsPods := wait.Reason == v2alpha1.ReasonUpgrading || wait.Reason == v2alpha1.ReasonInstanceUnhealthy
	if !awaitsRollout && !upgradeAwaitsPods {
		return wait
	}

	if missing := report.Where(isMissingSecret); len(missing) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonMountedSecretMissing, Message: describe(missing)}
	}
	if upgradeAwaitsPods {
		return wait
	}

	restartAdvice := adviceForChangedSecret(report, conditions, now)
	failedMigrations := report.Where(func(row health.Row) bool {
		return row.State == health.Failed && row.IsMigrations()
	})

	switch {
	case len(failedMigrations) > 0 && restartAdvice != "":
		return outcome.Refuse{
			Reason:  v2alpha1.ReasonJobFailed,
			Message: restartAdvice + "; " + describe(failedMigrations),
		}
	case len(failedMigrations) > 0:
		return outcome.Refuse{Reason: v2alpha1.ReasonJobFailed, Message: describe(failedMigrations)}
	case restartAdvice != "":
		return notReady(restartAdvice + "; the condition Available names the failing pods")
	}

	return wait
}

// adviceForChangedSecret returns the message of RestartRequired if pods fail that still hold the old Secret.
func adviceForChangedSecret(report health.Report, conditions []metav1.Condition, now time.Time) string {
	restart := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionRestartRequired)
	if slices.ContainsFunc(report, func(row health.Row) bool { return row.FailsWithOldSecret(restart, now) }) {
		return restart.Message
	}
	return ""
}
