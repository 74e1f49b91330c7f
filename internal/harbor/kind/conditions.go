package kind

import (
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// setWarning sets a condition to True, and sends a warning event if the resource did not have the condition yet.
// An empty message removes the condition.
func setWarning[P lifecycle.Managed, R any](scope *lifecycle.Scope[P, R], conditionType, reason, message string) {
	if message != "" && findCondition(scope.Object, conditionType) == nil {
		scope.Warn(conditionType, message)
	}
	scope.Flag(conditionType, reason, message)
}

// clearCondition removes a condition from the resource that is being reconciled.
func clearCondition[P lifecycle.Managed, R any](scope *lifecycle.Scope[P, R], conditionType string) {
	scope.Flag(conditionType, "", "")
}

// findCondition returns the resource's condition of the given type, or nil.
func findCondition(resource lifecycle.Managed, conditionType string) *metav1.Condition {
	return apimeta.FindStatusCondition(resource.GetHarborStatus().Conditions, conditionType)
}

// reportScanFailure sets the ArtifactsUnchecked condition after a failed scan of a project's artifacts.
// It returns the pause before the next attempt, which grows with the age of that condition.
func reportScanFailure[P lifecycle.Managed, R any](scope *lifecycle.Scope[P, R], err error) time.Duration {
	firstFailure := scope.Now()
	if unchecked := findCondition(scope.Object, v1alpha1.ConditionArtifactsUnchecked); unchecked != nil {
		firstFailure = unchecked.LastTransitionTime.Time
	}

	setWarning(scope, v1alpha1.ConditionArtifactsUnchecked, v1alpha1.ReasonReadFailed, scanFailureMessage(err))
	return scanBackoff(firstFailure, scope.Now())
}

func scanFailureMessage(err error) string {
	return "the rules could not be matched against the project's artifacts: " + err.Error()
}
