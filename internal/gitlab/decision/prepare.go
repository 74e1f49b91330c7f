package decision

import (
	"fmt"
	"slices"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

const (
	// preflightRetryDelay is how long a failed preflight Job stays before it is replaced.
	preflightRetryDelay = 5 * time.Minute
	// preflightRetryNotice tells the user about preflightRetryDelay.
	preflightRetryNotice = ". It is checked again every 5 minutes"

	// schedulingTimeout is how long a pod may wait for a node, which an autoscaler may have to add first.
	schedulingTimeout = 5 * time.Minute
	// startTimeout is how long a pod may take to start, image pulls included, while the cluster reports no problem.
	startTimeout = 30 * time.Minute
	// startPollInterval is how often a new Job is checked. No watch fires if its pod cannot be created.
	startPollInterval = 5 * time.Second

	// maxResultAge is how long a successful preflight or backup stays valid, and when a failed backup is retried.
	maxResultAge = 12 * time.Hour
)

// decidePreflight drives the preflight, a read-only Job that checks the images and servers of the next chart version
// before the upgrade to that version (the hop) begins. It returns the zero Action if the Job has passed or is skipped.
func (p preparation) decidePreflight() Action {
	if p.Unresolved != "" {
		return p.failPreflight(p.Unresolved, Failure{Finding: p.Unresolved})
	}

	job, exists := p.findStepJob(v2alpha1.UpgradePreflight)
	switch {
	case !exists && p.spec.SkipPreflight:
		return Action{}
	case !exists:
		return p.startJob(StartPreflight, v2alpha1.UpgradePreflight)
	case p.isPreflightObsolete(job):
		return p.deleteJob(job)
	case job.State == readiness.Complete:
		return Action{}
	case job.State == readiness.Failed:
		return p.reportFailedPreflight(job)
	default:
		return p.reportUnfinishedPreflight(job)
	}
}

// isPreflightObsolete reports whether a preflight Job is no longer wanted, or has to make room for a new attempt.
func (p preparation) isPreflightObsolete(job Job) bool {
	if p.spec.SkipPreflight || job.Outdated {
		return true
	}

	age := p.Now.Sub(job.At)
	if job.State == readiness.Failed {
		return age >= preflightRetryDelay || p.Requested || job.Evicted
	}
	return job.State == readiness.Complete && age >= maxResultAge
}

func (p preparation) reportFailedPreflight(job Job) Action {
	problem := job.Message
	if job.BatchedPending {
		problem += p.unhealthyWorkloadsHint("set spec.upgrade.skipBatchedMigrationCheck until the upgrade has begun")
	}

	return p.failPreflight(problem+preflightRetryNotice+job.Logs, Failure{Finding: problem, Repeated: true})
}

// reportUnfinishedPreflight waits for a preflight Job. If the Job is a retry, the earlier failure stays in the status,
// so that its alert keeps firing.
func (p preparation) reportUnfinishedPreflight(job Job) Action {
	if obstacle := p.describeObstacle(job); obstacle != "" {
		return p.failPreflight(obstacle+obstacleRemedy(job), startFailure(job, obstacle))
	}

	reported := p.reportedPreflightFailure()
	if reported == nil {
		return p.waitForJob(job)
	}

	previous := p.LastFailure
	if previous == nil { // The operator has restarted and forgotten the details.
		previous = &Failure{Finding: "the last preflight has failed", Repeated: true}
	}

	isRetry := previous.Repeated && reported.ObservedGeneration == p.Core.Generation
	if p.gatesOpen && !isRetry {
		return p.waitForJob(job)
	}

	message := previous.Finding + preflightRetryNotice + ", and Job " + job.Name + " does so now"
	return p.failPreflight(message, Failure{Finding: previous.Finding, Repeated: true})
}

// failPreflight postpones the hop with the reason PreflightFailed.
func (p preparation) failPreflight(message string, failure Failure) Action {
	refusal := outcome.Refuse{Reason: v2alpha1.ReasonPreflightFailed, Message: message}
	action := p.postpone(v2alpha1.UpgradePreflight, refusal)
	action.Failure = &failure
	return action
}

// hasFailedPreflight reports whether the status or a live Job shows that the preflight of this hop has failed.
func (d decider) hasFailedPreflight() bool {
	if d.reportedPreflightFailure() != nil {
		return true
	}

	job, exists := d.findStepJob(v2alpha1.UpgradePreflight)
	return exists && job.hasFailedOnItsOwn()
}

// reportedPreflightFailure returns the Upgradeable condition if it reports a failed preflight of this hop, or nil.
func (d decider) reportedPreflightFailure() *metav1.Condition {
	status := &d.Core.Status
	if status.Upgrade == nil || status.Upgrade.Version != d.hop.Version {
		return nil
	}

	upgradeable := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionUpgradeable)
	if upgradeable == nil || upgradeable.Reason != v2alpha1.ReasonPreflightFailed {
		return nil
	}
	return upgradeable
}

// findStepJob returns the Job that was created for the given step of this hop.
func (d decider) findStepJob(step v2alpha1.UpgradeStep) (Job, bool) {
	return d.findJob(func(job Job) bool { return d.isJobOfStep(job, step) })
}

func (d decider) hasCompleteJob(step v2alpha1.UpgradeStep) bool {
	job, exists := d.findStepJob(step)
	return exists && job.State == readiness.Complete
}

// completedPreparations returns which of the steps Preflight and Backup have a complete Job.
func (d decider) completedPreparations() []v2alpha1.UpgradeStep {
	steps := []v2alpha1.UpgradeStep{v2alpha1.UpgradePreflight, v2alpha1.UpgradeBackup}
	return slices.DeleteFunc(steps, func(step v2alpha1.UpgradeStep) bool { return !d.hasCompleteJob(step) })
}

// startJob asks for a preflight or backup Job, unless this reconcile has already tried in vain to create it.
func (p preparation) startJob(kind Kind, step v2alpha1.UpgradeStep) Action {
	earlierAttempt := p.NotStarted[step]
	switch {
	case earlierAttempt == nil:
		return p.newAction(kind)
	case earlierAttempt.Stops():
		return p.postpone(step, earlierAttempt)
	default: // The step has nothing to run.
		return Action{}
	}
}

// waitForJob postpones the hop while its preflight or backup Job is under way.
func (p preparation) waitForJob(job Job) Action {
	wait := outcome.Wait{
		Reason:  v2alpha1.ReasonUpgrading,
		After:   waitInterval,
		Message: fmt.Sprintf("Job %s is %s", job.Name, upgrade.Describe(job.Step)),
	}
	if job.NeverStarted {
		wait.Message = readiness.Explain(fmt.Sprintf("Job %s waits for its pod to start", job.Name), job.Obstacle)
	}

	isNew := p.Now.Sub(job.At) < time.Minute
	if isNew && !job.Working {
		wait.After = startPollInterval
	}

	return p.postpone(job.Step, wait)
}

// describeObstacle explains why the pod of an unfinished Job cannot start.
// It returns "" if the pod has started or still has time to start.
func (p preparation) describeObstacle(job Job) string {
	age := p.Now.Sub(job.At)
	mayStillGetNode := job.Unscheduled && age < schedulingTimeout
	if !job.NeverStarted || mayStillGetNode {
		return ""
	}

	if job.Obstacle != "" {
		return fmt.Sprintf("Job %s cannot start; %s", job.Name, job.Obstacle)
	}
	if age < startTimeout {
		return ""
	}

	return fmt.Sprintf("Job %s has not started for %d minutes; to see why: kubectl describe pod -n %s -l job-name=%s",
		job.Name, startTimeout/time.Minute, p.Core.Namespace, job.Name)
}

// obstacleRemedy returns the advice for a preflight whose pod cannot start.
func obstacleRemedy(job Job) string {
	// The API server reports a LimitRange as "minimum cpu usage per Container is 100m, but request is 10m".
	violatesLimitRange := strings.Contains(job.Obstacle, " per Container")

	switch {
	case violatesLimitRange:
		return "; the containers that pull the new images request 10m of CPU, up to 100m, " +
			"and 32Mi each of memory and ephemeral storage: " +
			"allow that in the LimitRange, or set spec.upgrade.skipPreflight"
	case job.ContainerStuck:
		return "; check the image, its pull secrets and the pod's other settings"
	default:
		return "; the upgrade continues once you remove that cause"
	}
}

// startFailure returns the Failure of a Job whose pod cannot start.
// It omits the state of a stuck container, which changes each time the kubelet retries.
func startFailure(job Job, obstacle string) Failure {
	if job.ContainerStuck {
		return Failure{Finding: "Job " + job.Name + " cannot start"}
	}
	return Failure{Finding: obstacle}
}
