package health

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// MigrationsDeadlineSetting is the chart value that limits how long the migrations may take.
const MigrationsDeadlineSetting = "gitlab.migrations.activeDeadlineSeconds"

func judgeJob(o Object) Row {
	result := readiness.JudgeJob(o.Live, o.Pods)
	row := Row{Stop: result.Stop}

	switch result.State {
	case readiness.Failed:
		row.State = Failed
		row.Finding = readiness.Finding{Message: WhyJobFailed(o), Stuck: true, Down: true}
	case readiness.Running:
		stuck := o.Cause != ""
		row.State = InProgress
		row.Finding = readiness.Finding{Message: o.withCause(result.Message), Stuck: stuck, Down: stuck}
		if o.MigrationsTimedOut() {
			row.Message = DescribeDeadline(o)
		}
	case readiness.Complete:
	}

	return row
}

// WhyJobFailed says why a Job failed for good.
func WhyJobFailed(job Object) string {
	if job.MigrationsTimedOut() {
		return DescribeDeadline(job)
	}

	result := readiness.JudgeJob(job.Live, job.Pods)
	lastFailure := readiness.LastFailure(job.Pods)
	diagnosis := readiness.PodFacts{Pods: job.Pods}.DiagnosePods()

	switch {
	case result.Pod != nil && readiness.PodEvicted(result.Pod):
		return "Evicted: " + result.Message
	case diagnosis.OutOfMemory:
		return "OOMKilled: " + result.Message + lastFailure
	case lastFailure != "":
		return result.Message + lastFailure
	}

	return job.withCause(result.Message)
}

// DescribeDeadline names the deadline and its setting, for a Job whose MigrationsTimedOut is true.
func DescribeDeadline(job Object) string {
	return fmt.Sprintf("DeadlineExceeded: Job %s was stopped after %d seconds; raise %s",
		job.Live.GetName(), readiness.ExceededDeadline(job.Live, job.Pods), MigrationsDeadlineSetting)
}

// IsMigrations reports whether the object is a live Job that migrates GitLab's database.
func (o Object) IsMigrations() bool {
	if o.Live == nil || o.Live.GetKind() != "Job" {
		return false
	}
	return o.Live.GetLabels()[layout.LabelComponent] == layout.Migrations && !upgrade.WaitsForBatched(o.Live)
}

// MigrationsTimedOut reports whether the object is a migrations Job whose last attempt was stopped at its deadline.
func (o Object) MigrationsTimedOut() bool {
	return o.IsMigrations() && readiness.ExceededDeadline(o.Live, o.Pods) > 0
}

// awaitedMigrations names the running Job that the pods of a workload wait for, if there is one. The init container
// "dependencies" of webservice and Sidekiq fails until the database has its schema.
func (f Facts) awaitedMigrations(o Object) string {
	diagnosis := readiness.PodFacts{Pods: o.Pods, Now: f.Now}.DiagnosePods()
	if diagnosis.Container != layout.DependenciesContainer || diagnosis.OutOfMemory {
		return ""
	}

	at := slices.IndexFunc(f.Objects, func(job Object) bool {
		return job.IsMigrations() && readiness.JudgeJob(job.Live, job.Pods).State == readiness.Running
	})
	if at < 0 {
		return ""
	}
	return f.Objects[at].Ref.Name
}
