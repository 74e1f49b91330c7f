package release

import (
	"errors"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// errHealthUnknown marks a failure to read the workloads, which sets the Available condition to Unknown.
var errHealthUnknown = errors.New("the health of the release is unknown")

// Rollout translates the health of a release into the outcomes for two conditions. Available depends
// only on the Deployments and StatefulSets, whereas Ready also depends on Jobs, Secrets and drift.
type Rollout struct {
	// Report has one row for each object. It is empty if the release was healthy and has not changed since.
	health.Report
	// Available is the outcome for the Available condition, or nil if the workloads were not checked.
	Available outcome.Outcome

	// unreachable is true if the release has no workload, or has lost a Service or a route.
	unreachable bool
	// contested lists the objects whose drift is not corrected, because another controller keeps changing them.
	contested []object.Ref
	// secretsUnchanged is true if no Secret was written since the pods were last found up to date.
	secretsUnchanged bool
}

func newRollout(report health.Report) Rollout {
	return Rollout{Report: report, Available: workloadAvailability(report)}
}

// workloadAvailability returns Continue if the Deployments and StatefulSets are rolled out and serve users.
func workloadAvailability(report health.Report) outcome.Outcome {
	if pending := report.Workloads(health.Missing, health.InProgress, health.Paused); len(pending) > 0 {
		// The pods may be waiting for a Job or a Secret, so the message names those too.
		causes := report.Where(func(row health.Row) bool { return !row.IsWorkload() && row.Stuck })
		return notReady(describeRows(slices.Concat(pending, causes)))
	}

	if report.Down() {
		message := describeRows(report.Workloads(health.Stopped))
		return outcome.Wait{Reason: v2alpha1.ReasonScaledToZero, Message: message, After: reconciler.Interval}
	}

	if unreadable := report.Workloads(health.Unreadable); len(unreadable) > 0 {
		return unknownHealth(errors.New(describeRows(unreadable)))
	}

	return outcome.Continue{}
}

// readyOutcome returns Continue only if every object is healthy. Problems that a user has to fix are
// reported first, as refusals. For any other problem, the outcome is to wait.
func (r Rollout) readyOutcome() outcome.Outcome {
	unhealthy := r.Unhealthy()

	if mounts := unhealthy.Where(isMissingMount); len(mounts) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonMountedSecretMissing, Message: describeRows(mounts)}
	}
	if jobs := unhealthy.Where(hasFailed); len(jobs) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonJobFailed, Message: describeRows(jobs)}
	}
	if stopped := unhealthy.Workloads(health.Stopped); len(stopped) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonScaledToZero, Message: describeRows(stopped)}
	}
	if drifted := unhealthy.Workloads(health.Drifted); len(drifted) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonDriftContested, Message: describeRows(drifted)}
	}
	if len(r.contested) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonDriftContested, Message: health.DescribeContested(r.contested[0])}
	}

	if len(unhealthy) > 0 {
		return notReady(describeRows(unhealthy))
	}

	return outcome.Continue{}
}

// hasOutage reports whether the release is known not to serve its users.
func (r Rollout) hasOutage() bool { return r.unreachable || r.Down() }

// isServing reports whether the release is known to serve its users. If the workloads were not checked,
// both isServing and hasOutage are false.
func (r Rollout) isServing() bool {
	checked := r.Available != nil && !isUnknownHealth(r.Available)
	return checked && !r.unreachable && r.Serves()
}

// WebserviceServes reports whether users can reach GitLab's UI and API, even if another component is down.
func (e Evidence) WebserviceServes() bool {
	rollout := e.rollout()
	isUp := func(row health.Row) bool { return row.App() == layout.Webservice && !row.Down }
	return rollout.isServing() || slices.ContainsFunc(rollout.Report, isUp)
}

func isMissingMount(row health.Row) bool { return row.State == health.Missing && row.IsMount() }

func hasFailed(row health.Row) bool { return row.State == health.Failed }

// describeRows returns a condition message about unhealthy objects, with the worst first.
func describeRows(rows health.Report) string { return condition.Join(rows.Describe()) }

// notReady returns the outcome of waiting for workloads.
func notReady(message string) outcome.Outcome {
	return outcome.Wait{Reason: v2alpha1.ReasonWorkloadsNotReady, Message: message, After: reconciler.Interval}
}

// unknownHealth returns the outcome for workloads that cannot be read.
func unknownHealth(cause error) outcome.Outcome {
	return outcome.Fail{Reason: v2alpha1.ReasonWorkloadsNotReady, Err: fmt.Errorf("%w: %w", errHealthUnknown, cause)}
}

func isUnknownHealth(result outcome.Outcome) bool {
	failure, failed := result.(outcome.Fail)
	return failed && errors.Is(failure.Err, errHealthUnknown)
}
