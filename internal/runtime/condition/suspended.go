package condition

import (
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Suspended is both the type and the reason of the condition that a resource has while spec.suspend is set.
const Suspended = "Suspended"

// SuspendedMessage tells the user the effect of a suspension and how to end it.
const SuspendedMessage = "spec.suspend is set: nothing is applied and no drift is corrected until you remove it"

// SummariseWithSuspension is Summarise, adjusted to the value of spec.suspend.
//
// A suspended resource makes no progress, so it is never Reconciling. If it is not Ready, it becomes Stalled.
// Flux would otherwise wait for the resource until a timeout, and delay the commit that ends the suspension.
func SummariseWithSuspension(prior []metav1.Condition, pass Pass, summary Summary, suspended bool) []metav1.Condition {
	conditions := Summarise(prior, pass, summary)
	if !suspended {
		return Without(conditions, Suspended)
	}

	updates := []metav1.Condition{newSuspensionCondition(Suspended)}
	if !slices.ContainsFunc(conditions, isReadyOrStalled) {
		updates = append(updates, newSuspensionCondition(Stalled))

		// Summarise has removed the prior Stalled condition, which Merge needs to keep its transition time.
		if stalled := apimeta.FindStatusCondition(prior, Stalled); stalled != nil {
			conditions = append(conditions, *stalled)
		}
	}

	conditions = Without(conditions, Reconciling)
	return Merge(conditions, pass, updates...)
}

// newSuspensionCondition returns a True condition of the given type whose reason is the suspension.
func newSuspensionCondition(conditionType string) metav1.Condition {
	return metav1.Condition{
		Type:    conditionType,
		Status:  metav1.ConditionTrue,
		Reason:  Suspended,
		Message: SuspendedMessage,
	}
}

func isReadyOrStalled(condition metav1.Condition) bool {
	if condition.Status != metav1.ConditionTrue {
		return false
	}
	return condition.Type == Ready || condition.Type == Stalled
}
