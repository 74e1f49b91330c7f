package kind

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// The functions in this file are the Preview hooks of "portcullis plan harbor". They add the effects of a reconcile
// that a comparison of fields does not show, and never write. Their id is empty if the object does not exist yet.

// previewStorageLimit plans the quota change that publishStorageLimit makes for an edited spec.storage_limit.
func previewStorageLimit(
	ctx context.Context, scope *projectScope, id string, want projectBody, planned *lifecycle.Planned,
) outcome.Outcome {
	const fieldName = "storage_limit"
	if id == "" {
		return outcome.Continue{}
	}

	previousLimit := scope.Object.Status.StorageLimit
	decision, err := decideQuota(ctx, scope.Harbor.Client, id, previousLimit, valueOrZero(want.StorageLimit))
	if err != nil {
		return connection.Outcome(err)
	}

	switch {
	case decision.quotaID != "":
		planned.ChangeValue(fieldName, describeStorageLimit(previousLimit), describeStorageLimit(want.StorageLimit))
	case decision.warning != "" && planned.Assumed:
		// Without the status, an edit of the spec looks the same as a quota that was set in Harbor.
		planned.NotCompared = append(planned.NotCompared, fieldName)
	case decision.warning != "":
		planned.Warnings = append(planned.Warnings, decision.warning)
	}

	return outcome.Continue{}
}

// previewToken plans the changes to the lifetime of a robot account, and the rotation of a token that is about
// to expire.
func previewToken(
	_ context.Context, scope *robotScope, id string, want robotBody, planned *lifecycle.Planned,
) outcome.Outcome {
	if id == "" {
		return outcome.Continue{}
	}

	// want.made is the time at which the token was issued. It is zero if the status does not record that time.
	live := scope.Live
	if want.made.IsZero() {
		if scope.Object.Status.Ownership.Origin == v1alpha1.OriginAdopted {
			previewAdoptedToken(scope.Object, planned)
			return outcome.Continue{}
		}
		want.made = want.issued(live, scope.Now())
	}

	updated := live
	updated.Duration = want.days(live)
	if updated.Duration != live.Duration {
		planned.ChangeValue("duration", describeDuration(live.Duration), describeDuration(updated.Duration))
	}

	account := &robots{live: updated}
	untilRotation, expires := account.left(want, scope.Now())
	if expires && untilRotation <= 0 && scope.Object.Spec.TokenFrom == nil {
		planned.ChangeValue("token", lifecycle.Masked, lifecycle.Masked)
		planned.Warnings = append(planned.Warnings, "the token is about to expire, so it is replaced")
	}

	return outcome.Continue{}
}

// previewAdoptedToken warns that a newly adopted account gets no Secret, unless the spec asks for a token.
func previewAdoptedToken(robot *v1alpha1.Robot, planned *lifecycle.Planned) {
	alreadyReconciled := robot.Status.Username != ""
	asksForToken := robot.Spec.TokenNonce != "" || robot.Spec.TokenFrom != nil
	if alreadyReconciled || asksForToken {
		return
	}

	secretName, _ := tokenSecret(robot)
	warning := fmt.Sprintf(
		"the adopted account keeps its token, which Harbor does not show, so the Robot writes no Secret; "+
			"put the token into Secret %s, or set spec.tokenNonce to revoke it and get a new one", secretName)
	planned.Warnings = append(planned.Warnings, warning)
}

// previewRetention adds the artifacts that a retention policy would delete. It also predicts whether the reconcile
// would block the change or remove the schedule.
func previewRetention(
	ctx context.Context, scope *retentionScope, _ string, want retentionBody, planned *lifecycle.Planned,
) outcome.Outcome {
	if lifecycle.IsPlanned(want.project) {
		return previewOnNewProject(scope.Object, want)
	}

	trackAdoptedSchedule(scope.Object, scope.Live)
	decision := decideRetention(ctx, scope.Harbor.Client, scope.Object, scope.Live, want, scope.Now())
	forecast := decision.Forecast

	planned.Forecast = forecast
	planned.ForecastFailed = forecast == nil
	planned.Warnings = append(planned.Warnings, decision.Warnings...)
	if want.dryRun {
		planned.Warnings = append(planned.Warnings, "dryRun is set, so the rules in Harbor stay as they are")
	}

	isBlocked := decision.Held != nil
	switch {
	case decision.RemoveSchedule && scope.Live.hasSchedule():
		planned.ChangeValue("trigger", describeTrigger(scope.Live), noValue)
	case want.dryRun || isBlocked:
		previewStoredLimit(ctx, scope, storedPolicy(scope.Live, want), planned)
	}

	if isBlocked {
		return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: decision.Message}
	}
	if forecast != nil && !want.dryRun && exceedsLimit(forecast, scope.Object) {
		planned.Warnings = nil // The warnings would only repeat the refusal.
		return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: limitMessage(forecast, scope.Object)}
	}

	return outcome.Continue{}
}

// previewOnNewProject predicts whether a policy is blocked in a project that the plan creates, and that is empty.
func previewOnNewProject(policy *v1alpha1.RetentionPolicy, want retentionBody) outcome.Outcome {
	forecast := &v1alpha1.RetentionForecast{Digest: acceptanceOfRules(want), Schedule: want.Trigger.cron()}
	if decision := decideByForecast(forecast, policy, retentionBody{}, want); decision.Held != nil {
		return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: decision.Message}
	}
	return outcome.Continue{}
}

// previewStoredLimit checks the rules that stay in Harbor during a dry run or a blocked change.
// If their next run exceeds spec.maxDeletions, it plans the removal of their schedule.
func previewStoredLimit(ctx context.Context, scope *retentionScope, stored retentionBody, planned *lifecycle.Planned) {
	if !stored.hasSchedule() || !hasDeletionLimit(scope.Object) {
		return
	}

	forecast, err := forecastRun(ctx, scope.Harbor.Client, stored, scope.Now())
	if err != nil {
		planned.ForecastFailed = true
		return
	}

	if exceedsLimit(forecast, scope.Object) {
		planned.ChangeValue("trigger", describeTrigger(stored), noValue)
		warning := "the schedule of the rules in Harbor is removed: " + limitMessage(forecast, scope.Object)
		planned.Warnings = append(planned.Warnings, warning)
	}
}
