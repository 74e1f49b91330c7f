package decision

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// usualRollout is how long a rollout without a visible obstacle may take before the status gives advice.
const usualRollout = 10 * time.Minute

// decideApply keeps a hop from restarting Gitaly and replacing the configuration under an earlier
// migrations Job that is at work. One that is pending or backing off may need the new values, so it
// only holds back the Job of the step.
func (d decider) decideApply() Action {
	if job, found := d.findJob(d.skipped); found {
		return d.deleteJob(job)
	}
	job, working := d.findJob(func(job Job) bool { return job.migrating() && job.Working })
	if !working || d.Core.Status.RanVersion() == d.hop.Version {
		return d.action(ApplyStep)
	}
	action := d.action(Await)
	action.Outcome = Wait(
		v2alpha1.ReasonUpgrading,
		fmt.Sprintf("the upgrade to chart %s waits for running migrations: %s", d.hop.Version, job.Message),
	)
	return action
}

// skipped reports whether a Job waits for batched background migrations although the spec no longer asks for that.
func (d decider) skipped(job Job) bool {
	return d.spec.SkipBatchedMigrationCheck && job.Batched && job.migrating() && !job.Helm
}

// decideStep takes a step whose objects are applied to its end.
func (d decider) decideStep() Action {
	switch step := d.hop.Step; {
	case step == v2alpha1.UpgradeBatchedMigrations && d.spec.SkipBatchedMigrationCheck:
	case upgrade.RunsJob(step):
		if action := d.decideJob(); action.Kind != "" {
			return action
		}
	default:
		// No annotation opens this gate: old pods would run on a migrated database.
		if left := d.unhealthyOf(upgrade.Components()...); len(left) > 0 {
			return d.awaitComponents(left, ". Remove the cause, or correct the values")
		}
	}

	if next := upgrade.Next(d.hop.Step, d.spec.SkipBatchedMigrationCheck); next != "" {
		action := d.action(NextStep)
		action.Upgrade.Step, action.Upgrade.StepStartedAt = next, metav1.NewTime(d.Now)
		return action
	}
	if len(d.Unhealthy) > 0 && !d.ignoresHealth(d.hop.Step) {
		return d.awaitComponents(
			d.Unhealthy,
			". Remove the cause, or correct the values. To complete the upgrade anyway: "+d.ignoreCommand(d.hop.Step),
		)
	}

	return d.action(CompleteHop)
}

// decideJob returns no action once the Job of the step is complete. No two Jobs work on the
// database at a time. One that failed for good stays, for its log, until the spec changes or a
// person deletes it.
func (d decider) decideJob() Action {
	step := d.hop.Step
	_, done := d.findJob(func(job Job) bool { return d.ofStep(job, step) && job.State == readiness.Complete })
	if done {
		return Action{}
	}
	if job, found := d.findJob(replaceable); found {
		return d.deleteJob(job)
	}
	if job, failed := d.findJob(func(job Job) bool {
		return d.ofStep(job, step) && job.State == readiness.Failed
	}); failed {
		if job.Outdated || job.Evicted {
			return d.deleteJob(job)
		}
		reason := outcome.Reason(v2alpha1.ReasonMigrationsFailed)
		if step == v2alpha1.UpgradeBatchedMigrations {
			reason = v2alpha1.ReasonBatchedMigrationsCheckFailed
		}
		action := d.action(Await)
		action.Outcome = outcome.Refuse{
			Reason: reason,
			Message: readiness.WithRerun(
				job.Message,
				d.Core.Namespace,
				job.Name,
			) + "; changing the spec also runs it again",
		}
		return action
	}
	if job, running := d.findJob(Job.migrating); running {
		action := d.await(job.Message)
		action.Retrying = job.Retrying
		return action
	}
	if left := d.unhealthyOf(neededBy(step)...); len(left) > 0 && !d.ignoresHealth(step) {
		return d.awaitComponents(
			left,
			". Remove the cause, or correct the values. To migrate anyway: "+d.ignoreCommand(step),
		)
	}

	return d.action(StartJob)
}

// replaceable reports whether a Job never started and the values now give another pod. The ordinary
// Job of the previous chart gets its turn unless it is stuck.
func replaceable(job Job) bool {
	return job.migrating() && !job.Helm && job.OtherPod && job.NeverStarted && (job.Obstacle != "" || job.Step != "")
}

// neededBy returns the components that are rolled out before the Job of a step starts. Others may
// wait for its migrations themselves.
func neededBy(step v2alpha1.UpgradeStep) []string {
	if step == v2alpha1.UpgradePreMigrations {
		return repositories()
	}
	if step == v2alpha1.UpgradeMigrations {
		return append(repositories(), upgrade.Components()...)
	}
	return nil
}

func (d decider) await(message string) Action {
	action := d.action(Await)
	action.Outcome = Wait(
		v2alpha1.ReasonUpgrading,
		fmt.Sprintf("upgrading to chart %s, step %s: %s", d.hop.Version, d.hop.Step, message),
	)
	return action
}

// awaitComponents gives the advice only where waiting may not be enough.
func (d decider) awaitComponents(left []Component, advice string) Action {
	message := d.describe(left)
	if slices.ContainsFunc(left, func(c Component) bool {
		return c.Stuck
	}) || d.Now.Sub(d.hop.StepStartedAt.Time) >= usualRollout {
		message += advice
	}

	action := d.await(message)
	if slices.ContainsFunc(left, func(c Component) bool { return c.FailedJob != "" }) {
		action.Outcome = outcome.Refuse{
			Reason:  v2alpha1.ReasonJobFailed,
			Message: fmt.Sprintf("the upgrade to chart %s is not complete: %s", d.hop.Version, message),
		}
	}

	return action
}
