package condition

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Suspended is the type and the reason of the condition of a resource with spec.suspend.
const Suspended = "Suspended"

// SuspendedMessage says what a suspension means and how it ends.
const SuspendedMessage = "spec.suspend is set: nothing is applied and no drift is corrected until you remove it"

// WithSuspension sets or removes Suspended. A suspended resource is not Reconciling, whatever it
// waits for. One that is not Ready is Stalled: Flux would otherwise wait for it until its timeout,
// and hold back the commit that resumes it.
func WithSuspension(list []metav1.Condition, pass Pass, suspended bool) []metav1.Condition {
	if !suspended {
		return Without(list, Suspended)
	}

	set := []metav1.Condition{{
		Type:    Suspended,
		Status:  metav1.ConditionTrue,
		Reason:  Suspended,
		Message: SuspendedMessage,
	}}
	decided := slices.ContainsFunc(list, func(c metav1.Condition) bool {
		return (c.Type == Ready || c.Type == Stalled) && c.Status == metav1.ConditionTrue
	})
	if !decided {
		set = append(set, metav1.Condition{
			Type:    Stalled,
			Status:  metav1.ConditionTrue,
			Reason:  Suspended,
			Message: SuspendedMessage,
		})
	}

	return Merge(Without(list, Reconciling), pass, set...)
}
