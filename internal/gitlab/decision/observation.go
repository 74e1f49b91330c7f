package decision

import (
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Observation is everything that the next action depends on.
type Observation struct {
	// Core is the resource, with the status that it had when the reconcile began.
	Core *v2alpha1.GitLabCore
	// Path are the chart versions from the applied one to the target. It is not empty.
	Path []string
	// Now is the time of the reconcile.
	Now time.Time
	// Requested says that the reconcile annotation asks to retry at once.
	Requested bool

	// Jobs are the preflight, backup and migrations Jobs of the instance, from any creator.
	Jobs []Job
	// Unhealthy are its workloads that are not rolled out, and its other Jobs that have not succeeded.
	Unhealthy []Component

	// WorkloadsMissing says that the instance has no workload at all, or that one which was applied does not exist.
	WorkloadsMissing bool
	// WorkloadsPostponed says that the change of a workload waits for a Secret or a key.
	WorkloadsPostponed bool
	// NoWebservice says that no Deployment of webservice exists.
	NoWebservice bool
	// ExternalGitaly says that a Gitaly or a Praefect runs outside the release.
	ExternalGitaly bool

	// Unresolved names an object that the spec refers to and that is missing, with the remedy.
	Unresolved string
	// LastBackup is when an earlier hop of this upgrade was backed up, zero for never.
	LastBackup time.Time
	// ValuesChanged says that a person has changed the values since the running version was applied.
	ValuesChanged bool
	// RunningChartMissing says that the running version cannot be rendered.
	RunningChartMissing bool

	// LastFailure is Action.Failure of the last reconcile that held the hop. It is nil after a restart of the operator.
	LastFailure *Failure

	// NotStarted says why StartPreflight or StartBackup created no Job in this reconcile. Continue
	// means that there is nothing to run.
	NotStarted map[v2alpha1.UpgradeStep]outcome.Outcome
	// StepApplied says that ApplyStep has succeeded in this reconcile.
	StepApplied bool
}

// Failure is why a preflight or a backup keeps a hop from beginning.
type Failure struct {
	// Finding says what is wrong, without the parts that change with each retry.
	Finding string
	// Repeated says that a Job has found it, and that another one checks it again.
	Repeated bool
}

// Job is a live Job.
type Job struct {
	Name string
	// Step and Version are what it was created for. Both are empty for the chart's own migrations Job.
	Step    v2alpha1.UpgradeStep
	Version string
	// State is that of its main container.
	State readiness.State
	// At is when a preflight or a backup ended, or else when it was created.
	At time.Time
	// Message says how far it is, or why it failed. Logs says where the log of a failed preflight or backup is.
	Message, Logs string
	// Obstacle is what holds up its pod, if the cluster says.
	Obstacle string
	// Unscheduled says that its pod has no node, and ContainerStuck that the obstacle is in one of its containers.
	Unscheduled, ContainerStuck bool
	// BatchedPending says that a preflight has found batched background migrations that are pending.
	BatchedPending bool

	// Outdated says that a person has changed the spec since it was created, or is deleting it.
	// Suspending is no such change.
	Outdated bool
	// OtherPod says that the step would now be run with another pod template.
	OtherPod bool
	// OtherArgs says that spec.upgrade.backup.extraArgs has changed since this backup was created.
	OtherArgs bool
	// FilledDisk says that this backup was evicted for a full disk. It is repeated only when a person asks for that.
	FilledDisk bool
	// Unverified says that an earlier operator created this backup, which checks neither its store nor its archive.
	Unverified bool
	// Evicted says that its last pod was evicted.
	Evicted bool
	// Working says that a container runs, and NeverStarted that none has although its pods are
	// there or cannot be created.
	Working, NeverStarted bool
	// Retrying says that a pod has failed and Kubernetes starts another.
	Retrying bool
	// Batched says that it only waits for batched background migrations.
	Batched bool
	// Helm says that Helm owns it, so that it is never deleted.
	Helm bool
}

// migrating reports whether it is an unfinished Job on the database.
func (j Job) migrating() bool { return j.State == readiness.Running && !j.Step.Prepares() }

// Component is a workload or a Job that is not healthy.
type Component struct {
	readiness.Finding
	// App is the label app of a workload, such as gitaly. It is empty for a Job.
	App string
	// Paused says that a person or another controller has paused it.
	Paused bool
	// IsJob says that it is a Job.
	IsJob bool
	// FailedJob is the name of a Job that failed for good.
	FailedJob string
}
