package release

import (
	"errors"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Rollout turns the health of a release into the outcomes that its conditions report.
type Rollout struct {
	// Report is empty for a release that was healthy, and has not changed since.
	health.Report
	// Available is Continue when every Deployment and StatefulSet is rolled out, and nil if they were not checked.
	Available outcome.Outcome
	// unreachable says that the release has no workload, or has lost a Service or a route.
	unreachable bool
	// contested are the objects of any kind that another controller has changed and that are left to it.
	contested []object.Ref
	// secretsUnchanged says that no Secret was written since the pods were last seen up to date.
	secretsUnchanged bool
}

// errUnreadable makes the condition Available Unknown.
var errUnreadable = errors.New("the health of the release is unknown")

func unknown(cause error) outcome.Outcome {
	return outcome.Fail{Reason: v2alpha1.ReasonWorkloadsNotReady, Err: fmt.Errorf("%w: %w", errUnreadable, cause)}
}

func isUnknown(o outcome.Outcome) bool {
	failure, _ := o.(outcome.Fail)
	return errors.Is(failure.Err, errUnreadable)
}

func newRollout(report health.Report) Rollout {
	out := Rollout{Report: report, Available: outcome.Continue{}}
	late := report.Workloads(health.Missing, health.InProgress, health.Paused)
	unreadable := report.Workloads(health.Unreadable)
	switch {
	case len(late) > 0:
		// Pods may be waiting for a Job or a Secret.
		causes := report.Where(func(row health.Row) bool { return !row.IsWorkload() && row.Stuck })
		out.Available = notReady(describe(slices.Concat(late, causes)))
	case report.Down():
		message := describe(report.Workloads(health.Stopped))
		out.Available = outcome.Wait{Reason: v2alpha1.ReasonScaledToZero, Message: message, After: reconciler.Interval}
	case len(unreadable) > 0:
		out.Available = unknown(errors.New(describe(unreadable)))
	}

	return out
}

// ready is Continue only if every row is healthy.
func (r Rollout) ready() outcome.Outcome {
	unhealthy := r.Unhealthy()
	for _, refusal := range []struct {
		reason outcome.Reason
		rows   health.Report
	}{
		{v2alpha1.ReasonMountedSecretMissing, unhealthy.Where(isMissingSecret)},
		{v2alpha1.ReasonJobFailed, unhealthy.Where(func(row health.Row) bool { return row.State == health.Failed })},
		{v2alpha1.ReasonScaledToZero, unhealthy.Workloads(health.Stopped)},
		{v2alpha1.ReasonDriftContested, unhealthy.Workloads(health.Drifted)},
	} {
		if len(refusal.rows) > 0 {
			return outcome.Refuse{Reason: refusal.reason, Message: describe(refusal.rows)}
		}
	}

	switch {
	case len(r.contested) > 0:
		return outcome.Refuse{Reason: v2alpha1.ReasonDriftContested, Message: health.DescribeContested(r.contested[0])}
	case len(unhealthy) > 0:
		return notReady(describe(unhealthy))
	}

	return outcome.Continue{}
}

func (r Rollout) down() bool { return r.unreachable || r.Down() }

// serves is true only for workloads that were checked.
func (r Rollout) serves() bool {
	return r.Available != nil && !isUnknown(r.Available) && !r.unreachable && r.Serves()
}

func isMissingSecret(row health.Row) bool {
	return row.State == health.Missing && row.IsSecret()
}

func describe(rows health.Report) string { return condition.Join(rows.Describe()) }

func notReady(message string) outcome.Outcome {
	return outcome.Wait{Reason: v2alpha1.ReasonWorkloadsNotReady, Message: message, After: reconciler.Interval}
}
