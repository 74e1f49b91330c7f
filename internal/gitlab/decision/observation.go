package decision

import (
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Observation is a snapshot of a GitLab instance during an upgrade. It is the only input of Decide, so a decision can
// be tested without a cluster. An upgrade moves through one chart version at a time, and each such move is a hop.
type Observation struct {
	// Core is the resource, with the status that it had when the reconcile began.
	Core *v2alpha1.GitLabCore
	// Path lists the chart version of each remaining hop, ending with the target. It is never empty.
	Path []string
	// Request is the version that the user asks for.
	Request Request
	// Now is the time of the reconcile.
	Now time.Time
	// Requested is true if the user has asked for an immediate retry with the reconcile annotation.
	Requested bool

	// Jobs are the preflight, backup and migrations Jobs of the instance, including any that Helm created.
	Jobs []Job
	// Unhealthy are the workloads that are not rolled out, and the other Jobs that have not succeeded.
	Unhealthy []Component

	// WorkloadsMissing is true if the instance has no workloads, or an applied workload no longer exists.
	WorkloadsMissing bool
	// WorkloadsPostponed is true if the update of a workload waits for a missing Secret, ConfigMap or key.
	WorkloadsPostponed bool
	// NoWebservice is true if no webservice Deployment exists.
	NoWebservice bool
	// ExternalGitaly is true if the instance uses a Gitaly or Praefect outside the release.
	ExternalGitaly bool
	// RemovedServer is the Service of a server with data that the next hop deletes, such as the bundled MinIO, or "".
	RemovedServer string

	// Unresolved is a message, with a remedy, about a missing object that the spec refers to. It is usually empty.
	Unresolved string
	// LastBackup is the time of the last backup for an earlier hop of this upgrade, or zero.
	LastBackup time.Time
	// ValuesChanged is true if the user has changed the values since the running version was applied.
	ValuesChanged bool
	// Comparison tells whether those values are written for the requested chart.
	Comparison Comparison
	// RunningChartMissing is true if the running version cannot be rendered.
	RunningChartMissing bool

	// LastFailure is the Action.Failure of the last reconcile that postponed the hop.
	// It is kept in memory, so it is nil after a restart of the operator.
	LastFailure *Failure

	// NotStarted explains, by step, why StartPreflight or StartBackup created no Job in this reconcile.
	// The outcome Continue means that the step has nothing to run.
	NotStarted map[v2alpha1.UpgradeStep]outcome.Outcome
	// StepApplied is true once ApplyStep has succeeded in this reconcile.
	StepApplied bool
}

// Failure describes why a preflight or a backup keeps a hop from beginning.
type Failure struct {
	// Finding states the problem, without the details that change with each retry.
	Finding string
	// Repeated is true if a Job found the problem and a later Job checks it again.
	Repeated bool
}

// Job summarizes a live Kubernetes Job and its pods.
type Job struct {
	Name string
	// Step is the upgrade step that the Job was created for. It is empty for the chart's own migrations Job.
	Step v2alpha1.UpgradeStep
	// Version is the chart version of the Job's hop. It is empty if Step is.
	Version string
	// State is the state of the main container. Sidecars do not count.
	State readiness.State
	// At is the time at which a preflight or a backup ended, or its creation time while it runs.
	At time.Time
	// Message describes the progress or the failure of the Job.
	Message string
	// Logs tells the user how to read the log of a failed preflight or backup.
	Logs string

	// Obstacle is the cluster's explanation of why the pod does not start, if there is one.
	Obstacle string
	// Unscheduled is true if the pod has no node.
	Unscheduled bool
	// ContainerStuck is true if the obstacle concerns a container of the pod.
	ContainerStuck bool
	// BatchedPending is true if a preflight has found pending batched background migrations.
	BatchedPending bool

	// Outdated is true if the spec has changed since the Job was created, or the Job is being deleted.
	// Suspending the resource does not count as a change.
	Outdated bool
	// OtherPod is true if a new Job for the step would have a different pod template.
	OtherPod bool
	// OtherArgs is true if spec.upgrade.backup.extraArgs has changed since this backup was created.
	OtherArgs bool
	// FilledDisk is true if this backup was evicted for a full disk. Only the user can have it retried.
	FilledDisk bool
	// Unverified is true for a backup from an older operator, which checks neither its store nor its archive.
	Unverified bool

	// Evicted is true if the last pod was evicted.
	Evicted bool
	// Working is true while the main container runs, or if the pods cannot be read.
	Working bool
	// NeverStarted is true if the main container has not run, and the Job has pods or cannot create them.
	NeverStarted bool
	// Retrying is true if a pod has failed and Kubernetes starts another.
	Retrying bool

	// Batched is true if the Job only waits for batched background migrations.
	Batched bool
	// Helm is true if Helm owns the Job. The operator never deletes such a Job.
	Helm bool
}

// isMigrating reports whether the Job is unfinished and works on the database, unlike a preflight or a backup.
func (j Job) isMigrating() bool { return j.State == readiness.Running && !j.Step.Prepares() }

// hasFailedOnItsOwn reports whether the Job has failed for a reason other than an eviction.
func (j Job) hasFailedOnItsOwn() bool { return j.State == readiness.Failed && !j.Evicted }

// Component is an unhealthy workload or Job.
type Component struct {
	readiness.Finding
	// App is the value of a workload's "app" label, such as gitaly. It is empty for a Job.
	App string
	// Paused is true if a user or another controller has paused the workload.
	Paused bool
	// Postponed is true if the update of the workload waits for a missing Secret, ConfigMap or key.
	Postponed bool
	// HasOldPods is true for a Deployment with pods that may lack the values of the last apply.
	HasOldPods bool
	// IsJob distinguishes a Job from a workload.
	IsJob bool
	// FailedJob is the name of the Job if it has failed permanently.
	FailedJob string
}
