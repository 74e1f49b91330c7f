package kind

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

// An adopted policy keeps Harbor's schedule if its spec has never had a trigger. spec.maxDeletions limits that
// schedule too. While the limit has removed it, the policy in Harbor notes it, so that a renamed or restored resource
// finds it there.

// adoptedCron returns the schedule that an adopting resource takes over: the one in force, or else a paused one.
func (b retentionBody) adoptedCron() string {
	return cmp.Or(b.Trigger.cron(), b.Trigger.Settings.Paused)
}

// asSeenBy returns a stored policy without the rules of a dry run, and without a paused schedule that is not the
// resource's to resume. A new resource without a limit would run that schedule unchecked.
func (b retentionBody) asSeenBy(want retentionBody) retentionBody {
	seen := b.withoutTrial()
	if !want.resumesPaused {
		seen.Trigger.Settings.Paused = ""
	}
	return seen
}

// keepsHarborSchedule reports whether the resource has adopted its policy without ever setting spec.trigger.
func keepsHarborSchedule(policy *v1alpha1.RetentionPolicy) bool {
	record := valueOrZero(policy.Status.Ownership)
	return record.Origin == v1alpha1.OriginAdopted && !slices.Contains(record.Fields, "trigger")
}

// wantedSchedule returns the schedule on which the policy is meant to run: that of the spec, or an adopted one.
func wantedSchedule(policy *v1alpha1.RetentionPolicy) string {
	if policy.Spec.Trigger == nil && keepsHarborSchedule(policy) {
		return valueOrZero(policy.Status.AdoptedSchedule).Cron
	}
	return cronOf(policy)
}

// trackAdoptedSchedule updates status.adoptedSchedule from the policy in Harbor.
func trackAdoptedSchedule(policy *v1alpha1.RetentionPolicy, stored retentionBody) {
	status := &policy.Status

	switch {
	case !keepsHarborSchedule(policy):
		status.AdoptedSchedule = nil
	case status.AdoptedSchedule == nil && wasSpecApplied(policy):
		// An earlier release armed this policy without the limit. It stays as it is until its next edit.
	default:
		isPaused := !stored.hasSchedule() && stored.adoptedCron() != ""
		status.AdoptedSchedule = &v1alpha1.AdoptedSchedule{Cron: stored.adoptedCron(), Removed: isPaused}
	}
}

// wasSpecApplied reports whether an earlier reconcile has applied the current spec.
// The forecast shows that even after an outage has withdrawn Ready.
func wasSpecApplied(policy *v1alpha1.RetentionPolicy) bool {
	if forecast := policy.Status.Forecast; forecast != nil && forecast.ObservedGeneration == policy.Generation {
		return true
	}
	return isReadyAsWritten(policy)
}

// isReadyAsWritten reports whether a resource has become Ready since its last edit.
func isReadyAsWritten(resource lifecycle.Managed) bool {
	ready := findCondition(resource, condition.Ready)
	return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == resource.GetGeneration()
}
