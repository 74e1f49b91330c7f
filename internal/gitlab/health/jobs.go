package health

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// MigrationsDeadlineSetting is the chart value that limits how long the database migrations may take.
const MigrationsDeadlineSetting = "gitlab.migrations.activeDeadlineSeconds"

// checkJob returns the health of an existing Job. The Job's main container decides, because a sidecar can keep
// the Job running after its work is done.
func checkJob(job Object) Row {
	result := readiness.JudgeJob(job.Live, job.Pods)
	row := Row{Stop: result.Stop}

	switch result.State {
	case readiness.Complete:
		row.State = Healthy
	case readiness.Running:
		row.State = InProgress
		row.Finding = explainRunningJob(job, result.Message)
	case readiness.Failed:
		row.State = Failed
		row.Finding = readiness.Finding{Message: WhyJobFailed(job), Stuck: true, Down: true}
	}

	return row
}

// explainRunningJob describes a Job that has not finished. The Job counts as stuck if its delay has a known cause.
func explainRunningJob(job Object, progress string) readiness.Finding {
	stuck := job.Cause != ""
	if job.MigrationsTimedOut() {
		return readiness.Finding{Message: DescribeDeadline(job), Stuck: stuck, Down: stuck}
	}
	return readiness.Finding{Message: job.withCause(progress), Stuck: stuck, Down: stuck}
}

// WhyJobFailed returns the message for a failed Job. A deadline, an eviction and a lack of memory can all end in
// exit code 137, so the message starts with the cause in those cases.
func WhyJobFailed(job Object) string {
	if job.MigrationsTimedOut() || job.waitTimedOut() {
		return DescribeDeadline(job)
	}

	result := readiness.JudgeJob(job.Live, job.Pods)
	exitCodeAndLogCommand := readiness.LastFailure(job.Pods)
	diagnosis := readiness.PodFacts{Pods: job.Pods}.DiagnosePods()

	switch {
	case result.Pod != nil && readiness.PodEvicted(result.Pod):
		// An evicted pod has no log to point to.
		return "Evicted: " + result.Message
	case diagnosis.OutOfMemory:
		return "OOMKilled: " + result.Message + exitCodeAndLogCommand
	case exitCodeAndLogCommand != "":
		return result.Message + exitCodeAndLogCommand
	default:
		return job.withCause(result.Message)
	}
}

// DescribeDeadline returns the message for a Job that has timed out while it ran migrations or waited for them.
// It names the chart value to raise.
func DescribeDeadline(job Object) string {
	setting := MigrationsDeadlineSetting
	if upgrade.WaitsForBatched(job.Live) {
		setting = upgrade.WaitDeadlineSetting
	}

	seconds := readiness.ExceededDeadline(job.Live, job.Pods)
	return fmt.Sprintf("DeadlineExceeded: Job %s was stopped after %d seconds; raise %s",
		job.Live.GetName(), seconds, setting)
}

// IsMigrations reports whether the object is an existing Job that migrates GitLab's database.
// A Job that only waits for batched background migrations does not count.
func (o Object) IsMigrations() bool {
	if o.Live == nil || o.Live.GetKind() != "Job" {
		return false
	}

	component := o.Live.GetLabels()[layout.LabelComponent]
	return component == layout.Migrations && !upgrade.WaitsForBatched(o.Live)
}

// MigrationsTimedOut reports whether the object is a migrations Job whose last attempt was stopped at its deadline.
func (o Object) MigrationsTimedOut() bool {
	return o.IsMigrations() && readiness.ExceededDeadline(o.Live, o.Pods) > 0
}

// waitTimedOut reports whether a Job was stopped at its deadline while it waited for batched background migrations.
func (o Object) waitTimedOut() bool {
	return upgrade.WaitsForBatched(o.Live) && readiness.ExceededDeadline(o.Live, o.Pods) > 0
}

// awaitedMigrationsJob returns the name of the running migrations Job that a workload's pods wait for, or "".
// The init container "dependencies" of webservice and Sidekiq fails until the database has its schema.
func (f Facts) awaitedMigrationsJob(workload Object) string {
	if readiness.Paused(workload.Live) {
		return "" // The pods have the old version, whose schema exists.
	}

	diagnosis := readiness.PodFacts{Pods: workload.Pods, Now: f.Now}.DiagnosePods()
	waitsForDependencies := diagnosis.Container == layout.DependenciesContainer && !diagnosis.OutOfMemory
	if !waitsForDependencies {
		return ""
	}

	for _, obj := range f.Objects {
		if obj.IsMigrations() && readiness.JudgeJob(obj.Live, obj.Pods).State == readiness.Running {
			return obj.Ref.Name
		}
	}
	return ""
}
