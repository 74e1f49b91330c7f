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

// usualRolloutTime is how long a rollout without a visible problem may take before the status gives advice.
const usualRolloutTime = 10 * time.Minute

// fixComponentsAdvice follows the description of the unhealthy components that a step waits for.
const fixComponentsAdvice = ". Remove the cause, or correct the values"

// decideApply decides whether to apply the current step of a hop, which is the upgrade to the next chart version.
//
// A hop does not begin while an earlier migrations Job is at work, because it would restart Gitaly and replace the
// configuration under that Job. A Job that is pending or backing off may need the new values, so it does not count.
func (d decider) decideApply() Action {
	if job, found := d.findJob(d.isSkippedBatchedCheck); found {
		return d.deleteJob(job)
	}

	job, migrating := d.findJob(func(job Job) bool { return job.isMigrating() && job.Working })
	hopBegun := d.Core.Status.RanVersion() == d.hop.Version
	if !migrating || hopBegun {
		return d.newAction(ApplyStep)
	}

	message := fmt.Sprintf("the upgrade to chart %s waits for running migrations: %s", d.hop.Version, job.Message)
	return d.await(Wait(v2alpha1.ReasonUpgrading, message))
}

// isSkippedBatchedCheck reports whether a Job of the operator waits for batched background migrations,
// although the spec now skips that check.
func (d decider) isSkippedBatchedCheck(job Job) bool {
	return d.spec.SkipBatchedMigrationCheck && job.Batched && job.isMigrating() && !job.Helm
}

// decideStep returns the next action once the objects of the current step are applied.
// It finishes the step, and then moves to the next step or completes the hop.
func (d decider) decideStep() Action {
	if action := d.finishStep(); action.isNeeded() {
		return action
	}

	step := d.hop.Step
	if next := upgrade.Next(step, d.spec.SkipBatchedMigrationCheck); next != "" {
		action := d.newAction(NextStep)
		action.Upgrade.Step = next
		action.Upgrade.StepStartedAt = metav1.NewTime(d.Now)
		return action
	}

	if len(d.Unhealthy) > 0 && !d.ignoresHealth(step) {
		advice := fixComponentsAdvice + ". To complete the upgrade anyway: " + d.ignoreHealthCommand(step)
		return d.awaitComponents(d.Unhealthy, advice)
	}

	return d.newAction(CompleteHop)
}

// finishStep waits for the Job or the rollout of the current step. It returns the zero Action once the step is done.
func (d decider) finishStep() Action {
	if d.hop.Step == v2alpha1.UpgradeBatchedMigrations && d.spec.SkipBatchedMigrationCheck {
		return Action{}
	}
	if upgrade.RunsJob(d.hop.Step) {
		return d.decideJob()
	}

	// No annotation skips this wait, because old pods would then run on a migrated database.
	if pending := d.unhealthyAmong(upgrade.Components()); len(pending) > 0 {
		return d.awaitComponents(pending, fixComponentsAdvice)
	}
	return Action{}
}

// decideJob drives the Job of the current step. It returns the zero Action once the Job is complete.
func (d decider) decideJob() Action {
	if _, complete := d.findCurrentJob(readiness.Complete); complete {
		return Action{}
	}
	if job, found := d.findJob(isReplaceable); found {
		return d.deleteJob(job)
	}
	if job, failed := d.findCurrentJob(readiness.Failed); failed {
		return d.decideFailedJob(job)
	}

	// Only one Job may work on the database at a time, whichever step it belongs to.
	if job, running := d.findJob(Job.isMigrating); running {
		action := d.awaitProgress(job.Message)
		action.Retrying = job.Retrying
		return action
	}

	step := d.hop.Step
	pending := d.unhealthyAmong(appsNeededBy(step))
	if len(pending) > 0 && !d.ignoresHealth(step) {
		advice := fixComponentsAdvice + ". To migrate anyway: " + d.ignoreHealthCommand(step)
		return d.awaitComponents(pending, advice)
	}

	return d.newAction(StartJob)
}

// findCurrentJob returns a Job of the current step that is in the given state.
func (d decider) findCurrentJob(state readiness.State) (Job, bool) {
	return d.findJob(func(job Job) bool { return d.isJobOfStep(job, d.hop.Step) && job.State == state })
}

// decideFailedJob reports a failed Job, and keeps it for its log until the user changes the spec or deletes the Job.
// An evicted Job is replaced at once.
func (d decider) decideFailedJob(job Job) Action {
	if job.Outdated || job.Evicted {
		return d.deleteJob(job)
	}

	reason := outcome.Reason(v2alpha1.ReasonMigrationsFailed)
	if d.hop.Step == v2alpha1.UpgradeBatchedMigrations {
		reason = v2alpha1.ReasonBatchedMigrationsCheckFailed
	}

	message := readiness.WithRerun(job.Message, d.Core.Namespace, job.Name) + "; changing the spec also runs it again"
	return d.await(outcome.Refuse{Reason: reason, Message: message})
}

// isReplaceable reports whether a migrations Job has never started, and the current values would give it another pod.
func isReplaceable(job Job) bool {
	if !job.isMigrating() || job.Helm {
		return false
	}

	// The previous chart's own migrations Job is allowed to run, unless it is stuck.
	isChartJob := job.Step == ""
	if isChartJob && job.Obstacle == "" {
		return false
	}

	return job.NeverStarted && job.OtherPod
}

// appsNeededBy returns the "app" labels of the workloads that must be rolled out before the Job of a step starts.
// The Job cannot wait for all workloads, because some of them may be waiting for its migrations.
func appsNeededBy(step v2alpha1.UpgradeStep) []string {
	if step == v2alpha1.UpgradePreMigrations {
		return repositoryApps()
	}
	if step == v2alpha1.UpgradeMigrations {
		return append(repositoryApps(), upgrade.Components()...)
	}
	return nil
}

// awaitComponents waits for unhealthy components. It adds the advice only if waiting may not be enough.
func (d decider) awaitComponents(pending []Component, advice string) Action {
	message := d.describeComponents(pending)

	stuck := slices.ContainsFunc(pending, func(c Component) bool { return c.Stuck })
	overdue := d.Now.Sub(d.hop.StepStartedAt.Time) >= usualRolloutTime
	if stuck || overdue {
		message += advice
	}

	if slices.ContainsFunc(pending, func(c Component) bool { return c.FailedJob != "" }) {
		return d.await(outcome.Refuse{
			Reason:  v2alpha1.ReasonJobFailed,
			Message: fmt.Sprintf("the upgrade to chart %s is not complete: %s", d.hop.Version, message),
		})
	}

	return d.awaitProgress(message)
}

// awaitProgress waits for the current step, and reports its progress.
func (d decider) awaitProgress(progress string) Action {
	message := fmt.Sprintf("upgrading to chart %s, step %s: %s", d.hop.Version, d.hop.Step, progress)
	return d.await(Wait(v2alpha1.ReasonUpgrading, message))
}

func (d decider) await(cause outcome.Outcome) Action {
	return Action{Kind: Await, Upgrade: d.hop, Outcome: cause}
}
