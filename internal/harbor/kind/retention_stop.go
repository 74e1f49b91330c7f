package kind

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Removing the schedule of a retention policy does not stop a run that has already started.
// The functions in this file stop such a run if it may delete more than spec.maxDeletions.

const (
	// finalScanLeadTime is how long before a limited run the project is scanned one last time. On a large project,
	// that scan ends after the run has started. But Harbor also reads a whole repository before it deletes from it,
	// and until then the run can be stopped.
	finalScanLeadTime = 2 * time.Second

	// uncheckedRunReason is the reason for stopping a run whose deletions are unknown.
	uncheckedRunReason = "could not be checked against spec.maxDeletions"
)

// executionActionBody is the request that stops a run.
type executionActionBody struct {
	Action string `json:"action"`
}

// stopExcessiveRuns stops the scheduled runs in progress, unless they are known to be within the limit.
// excessive is the forecast that exceeded the limit, or nil if the caller has none.
func stopExcessiveRuns(
	ctx context.Context, scope *retentionScope, id string, stored retentionBody, excessive *v1alpha1.RetentionForecast,
) outcome.Outcome {
	err := stopRuns(ctx, scope, id, func() string { return findStopReason(ctx, scope, stored, excessive) })

	// Without a sign of an excessive run, a missing permission does not deserve a warning.
	if excessive == nil && harborclient.Is(err, harborclient.Forbidden) {
		return outcome.Continue{}
	}
	return reportStopResult(scope, err)
}

// stopUncheckedRuns stops every scheduled run in progress. It is used when no forecast can be made.
func stopUncheckedRuns(ctx context.Context, scope *retentionScope, id string) outcome.Outcome {
	err := stopRuns(ctx, scope, id, func() string { return uncheckedRunReason })
	return reportStopResult(scope, err)
}

// reportStopResult converts the error of stopRuns to an outcome.
// If the account may not list or stop runs, it sends a warning event and lets the reconcile continue.
func reportStopResult(scope *retentionScope, err error) outcome.Outcome {
	if !harborclient.Is(err, harborclient.Forbidden) {
		return connection.Outcome(err)
	}

	message := "a run that has begun cannot be stopped: " + err.Error() + "; stop it in Harbor"
	scope.Warn(v1alpha1.EventRunNotStopped, message)
	return outcome.Continue{}
}

// stopRuns stops the scheduled runs in progress, unless findReason returns "". Manual runs and dry runs continue.
// findReason may scan the project, so it is called only if there is a run to stop.
func stopRuns(ctx context.Context, scope *retentionScope, id string, findReason func() string) error {
	path := executionsPath(id)
	runs, err := harborclient.List[executionBody](ctx, scope.Harbor.Client, path, nil)
	if err != nil {
		return err
	}

	runs = slices.DeleteFunc(runs, func(run executionBody) bool { return !run.isScheduledAndRunning() })
	if len(runs) == 0 {
		return nil
	}

	reason := findReason()
	if reason == "" {
		return nil
	}

	for _, run := range runs {
		runPath := fmt.Sprintf("%s/%d", path, run.ID)
		if err := scope.Harbor.Client.Patch(ctx, runPath, executionActionBody{Action: "stop"}, nil); err != nil {
			return err
		}

		message := fmt.Sprintf("stopped run %d, which %s; "+
			"Harbor finishes a repository in which it has begun to delete, so read the run's log there", run.ID, reason)
		scope.Warn(v1alpha1.EventRunStopped, message)
	}

	return nil
}

func (e executionBody) isScheduledAndRunning() bool {
	return !e.DryRun && e.Status == "Running" && strings.EqualFold(e.Trigger, onSchedule)
}

// findStopReason says why a run in progress has to be stopped, or returns "" if the run is within the limit.
// It scans the project unless the given forecast applies to that run.
func findStopReason(
	ctx context.Context, scope *retentionScope, stored retentionBody, forecast *v1alpha1.RetentionForecast,
) string {
	if !appliesToCurrentRun(forecast, stored, scope.Now()) {
		fresh, err := forecastRun(ctx, scope.Harbor.Client, stored, scope.Now())
		if err != nil {
			return uncheckedRunReason
		}
		forecast = fresh
	}

	limit := *scope.Object.Spec.MaxDeletions
	if forecast.MostDeleted() <= limit {
		return ""
	}
	return fmt.Sprintf("would delete %s while spec.maxDeletions is %d", forecast.Share(), limit)
}

// appliesToCurrentRun reports whether a forecast, which may be nil, is valid for a run in progress.
// With age-based rules, a forecast for a later run is too high, as it counts the artifacts that expire until then.
func appliesToCurrentRun(forecast *v1alpha1.RetentionForecast, policy retentionBody, now time.Time) bool {
	if forecast == nil {
		return false
	}

	dependsOnTime := slices.ContainsFunc(policy.Rules, func(rule retentionRuleBody) bool {
		return !rule.Disabled && rule.isAgeBased()
	})
	isForNow := forecast.NextRun == nil || forecast.NextRun.Time.Before(now.Add(finalScanLeadTime))
	return isForNow || !dependsOnTime
}
