package decision

import (
	"cmp"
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
	// preflightRetry is when a failed preflight Job is replaced, and how long a pod may wait for a
	// node before that is a failure.
	preflightRetry = 5 * time.Minute
	// maxStart is how long a pod may take to start while the cluster names no cause, which includes pulling its images.
	maxStart = 30 * time.Minute
	// startInterval is when a Job that has just been created is looked at again. No watch tells
	// that its pod cannot be created.
	startInterval = 5 * time.Second
	// maxResultAge is how long a preflight or a backup that succeeded counts, and when a failed backup is tried again.
	maxResultAge = 12 * time.Hour

	retrySentence = ". It is checked again every 5 minutes"
)

// jobOf returns the preflight or the backup Job of this hop.
func (d decider) jobOf(step v2alpha1.UpgradeStep) (Job, bool) {
	return d.findJob(func(job Job) bool { return d.ofStep(job, step) })
}

// succeeded returns the steps before the hop whose Job is complete.
func (d decider) succeeded() []v2alpha1.UpgradeStep {
	return slices.DeleteFunc(
		[]v2alpha1.UpgradeStep{v2alpha1.UpgradePreflight, v2alpha1.UpgradeBackup},
		func(step v2alpha1.UpgradeStep) bool {
			job, exists := d.jobOf(step)
			return !exists || job.State != readiness.Complete
		},
	)
}

// decidePreflight returns no action once the references are resolved and the Job has passed.
func (p preparation) decidePreflight() Action {
	job, exists := p.jobOf(v2alpha1.UpgradePreflight)
	age := p.Now.Sub(job.At)
	switch {
	case p.Unresolved != "":
		return p.preflightFailed(p.Unresolved, Failure{Finding: p.Unresolved})
	case !exists && p.spec.SkipPreflight:
		return Action{}
	case !exists:
		return p.start(StartPreflight, v2alpha1.UpgradePreflight)
	case p.spec.SkipPreflight || job.Outdated,
		job.State == readiness.Failed && (age >= preflightRetry || p.Requested || job.Evicted),
		job.State == readiness.Complete && age >= maxResultAge:
		return p.deleteJob(job)
	case job.State == readiness.Complete:
		return Action{}
	case job.State == readiness.Failed:
		if job.BatchedPending {
			job.Message += p.blame("set spec.upgrade.skipBatchedMigrationCheck until the upgrade has begun")
		}
		return p.preflightFailed(job.Message+retrySentence+job.Logs, Failure{Finding: job.Message, Repeated: true})
	}

	if obstacle := p.obstacle(job); obstacle != "" {
		return p.preflightFailed(obstacle+obstacleRemedy(job), cannotStart(job, obstacle))
	}

	// A failure stays in the status while it is checked again, so that its alert keeps firing.
	last := p.lastPreflightFailure()
	known := cmp.Or(p.LastFailure, &Failure{Finding: "the last preflight has failed", Repeated: true})
	if last == nil || (p.clear && (last.ObservedGeneration != p.Core.Generation || !known.Repeated)) {
		return p.running(job)
	}

	return p.preflightFailed(known.Finding+retrySentence+", and Job "+job.Name+" does so now", Failure{
		Finding:  known.Finding,
		Repeated: true,
	})
}

func obstacleRemedy(job Job) string {
	switch {
	case strings.Contains(job.Obstacle, " per Container"): // The API server's words for a LimitRange.
		return "; the containers that pull the new images request 10m of CPU, up to 100m, and 32Mi each of memory and ephemeral storage: " +
			"allow that in the LimitRange, or set spec.upgrade.skipPreflight"
	case job.ContainerStuck:
		return "; check the image, its pull secrets and the pod's other settings"
	}
	return "; the upgrade continues once you remove that cause"
}

// cannotStart is the failure of a Job with an obstacle. The state of a container changes with each
// of the kubelet's tries.
func cannotStart(job Job, obstacle string) Failure {
	if job.ContainerStuck {
		return Failure{Finding: "Job " + job.Name + " cannot start"}
	}
	return Failure{Finding: obstacle}
}

func (p preparation) preflightFailed(message string, failure Failure) Action {
	action := p.hold(v2alpha1.UpgradePreflight, outcome.Refuse{
		Reason:  v2alpha1.ReasonPreflightFailed,
		Message: message,
	})
	action.Failure = &failure
	return action
}

// lastPreflightFailure returns the condition of the last reconcile if the preflight of the same hop failed in it.
func (d decider) lastPreflightFailure() *metav1.Condition {
	before := d.Core.Status.Upgrade
	c := apimeta.FindStatusCondition(d.Core.Status.Conditions, v2alpha1.ConditionUpgradeable)
	if before == nil || before.Version != d.hop.Version || c == nil || c.Reason != v2alpha1.ReasonPreflightFailed {
		return nil
	}
	return c
}

// decideBackup returns no action once the upgrade has a recent backup, or needs none. Unless the
// hop is clear to begin it starts none, and only reports one that runs or has failed. One that is
// at work is never replaced.
func (p preparation) decideBackup() Action {
	job, exists := p.jobOf(v2alpha1.UpgradeBackup)
	enabled := p.spec.Backup != nil && p.spec.Backup.Enabled
	switch {
	case exists && !enabled:
		return p.deleteJob(job)
	case !exists && enabled && p.clear && !p.backedUpEarlier():
		return p.startBackup()
	case !exists:
		return Action{}
	}

	old := p.Now.Sub(job.At) >= maxResultAge
	retry := p.editMayFix(job) || p.Requested
	message := p.obstacle(job)
	failure := cannotStart(job, message)
	switch job.State {
	case readiness.Complete:
		if (old || job.Unverified) && p.clear {
			return p.deleteJob(job)
		}
		return Action{}
	case readiness.Failed:
		message = job.Message + job.Logs
		failure = Failure{Finding: job.Message}
		if old && !job.FilledDisk {
			retry = true
		}
	case readiness.Running:
		if message == "" {
			return p.running(job)
		}
	}

	if (job.State == readiness.Failed && job.Evicted) || (retry && p.clear) {
		return p.deleteJob(job)
	}

	wayOn := "set spec.upgrade.backup.enabled to false to continue without a backup"
	if len(p.unhealthyOf(repositories()...)) > 0 {
		wayOn = "leave out the repositories with [--skip, repositories] in spec.upgrade.backup.extraArgs, or " + wayOn
	}

	message = readiness.WithRerun(message+p.postponedFixAdvice()+p.blame(wayOn), p.Core.Namespace, job.Name)
	action := p.hold(v2alpha1.UpgradeBackup, outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: message})
	action.Failure = &failure
	return action
}

// backedUpEarlier reports whether the backup of an earlier hop counts for this one. A new major
// gets its own, since it may remove the store of that one, as chart 10 does with the bundled MinIO.
func (d decider) backedUpEarlier() bool {
	from, _, _ := strings.Cut(d.Core.Status.Version, ".")
	return d.Now.Sub(d.LastBackup) < maxResultAge && strings.HasPrefix(d.hop.Version, from+".")
}

// start creates the Job of a step, unless that was tried in this reconcile.
func (p preparation) start(kind Kind, step v2alpha1.UpgradeStep) Action {
	switch why := p.NotStarted[step]; {
	case why == nil:
		return p.action(kind)
	case why.Stops():
		return p.hold(step, why)
	}
	return Action{}
}

func (p preparation) running(job Job) Action {
	why := outcome.Wait{
		Reason:  v2alpha1.ReasonUpgrading,
		After:   30 * time.Second,
		Message: fmt.Sprintf("Job %s is %s", job.Name, upgrade.Describe(job.Step)),
	}
	if job.NeverStarted {
		why.Message = readiness.Explain(fmt.Sprintf("Job %s waits for its pod to start", job.Name), job.Obstacle)
	}
	if !job.Working && p.Now.Sub(job.At) < time.Minute {
		why.After = startInterval
	}
	return p.hold(job.Step, why)
}

// obstacle is why the pod of an unfinished Job cannot start. It may first wait a while for a node,
// which an autoscaler may add.
func (p preparation) obstacle(job Job) string {
	switch age := p.Now.Sub(job.At); {
	case !job.NeverStarted, job.Unscheduled && age < preflightRetry, job.Obstacle == "" && age < maxStart:
		return ""
	case job.Obstacle == "":
		return fmt.Sprintf(
			"Job %s has not started for %d minutes; to see why: kubectl describe pod -n %s -l job-name=%s",
			job.Name,
			maxStart/time.Minute,
			p.Core.Namespace,
			job.Name,
		)
	}
	return fmt.Sprintf("Job %s cannot start; %s", job.Name, job.Obstacle)
}
