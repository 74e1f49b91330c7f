package gitlabcore

import (
	"context"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// maxReportedFailures limits how many failures of a preflight or backup Job appear in its message.
const maxReportedFailures = 4

// hopQuery holds the facts about a hop that the reconcile knows without asking the cluster. A hop is the
// upgrade from one chart version to the next, and consists of steps such as PreMigrations and Rollout.
type hopQuery struct {
	observation observation
	// running holds the inputs of the chart version from which the hop starts.
	running plan.Inputs
	// stepApplied is true once the objects of the current step are known to be applied.
	stepApplied bool
	// stepJob is the Job of the current step. It is nil unless this reconcile has rendered it.
	stepJob *unstructured.Unstructured
	// completedJobs lists the Jobs that have succeeded, and therefore no longer have to exist.
	completedJobs []v2alpha1.CompletedJob
}

// hopObservation is the input for deciding the next action of a hop, with the live objects that the
// action may need.
type hopObservation struct {
	facts     decision.Observation
	jobs      []*unstructured.Unstructured
	workloads []*unstructured.Unstructured
	// reports holds the results of the preflight Job and the backup Job.
	reports map[v2alpha1.UpgradeStep]*upgrade.Result
	// patches have to be sent by the caller, even if the observation has failed.
	patches []release.JobPatch
	// needsRender is true if the next reconcile has to render the chart. It is also valid after an error.
	needsRender bool
}

// observeHop reads the Jobs and workloads of an instance during an upgrade. It bypasses the cache,
// because stale data could start a migration at the wrong time.
func (ob observer) observeHop(ctx context.Context, inst instance, query hopQuery) (hopObservation, error) {
	observed := hopObservation{
		reports: map[v2alpha1.UpgradeStep]*upgrade.Result{},
		facts: decision.Observation{
			Core:        inst.Core,
			Path:        query.observation.target.path,
			Request:     decision.RequestOf(inst.Core.Spec.Version, query.observation.target.requestedVersion()),
			Now:         inst.Now,
			Requested:   inst.Requested(),
			StepApplied: query.stepApplied,
			LastFailure: query.observation.lastFailure,
		},
	}
	if err := ob.observeJobs(ctx, inst, query, &observed); err != nil {
		return observed, err
	}

	if !query.stepApplied {
		// A hop that has begun cannot be postponed, so health matters only after its step is applied.
		if !decision.Cancelable(&inst.Core.Status) {
			return observed, nil
		}
		ob.addPreconditions(inst, query, &observed.facts)
	}

	err := ob.observeHealth(ctx, inst, query, &observed)
	return observed, err
}

// addPreconditions adds the facts that matter only before a hop begins.
func (ob observer) addPreconditions(inst instance, query hopQuery, facts *decision.Observation) {
	inputs := query.observation.target.inputs

	facts.LastBackup = query.observation.plannedHistory().LastBackup(inputs.Target)
	facts.ValuesChanged = valuesChanged(inst.Core, query.running)
	facts.Comparison = query.observation.target.edit.comparison
	facts.RemovedServer = query.observation.target.removedServer
	facts.WorkloadsPostponed = ob.PostponesWorkloads(inst.Instance)
	facts.RunningChartMissing = query.running.ChartErr != nil
	facts.ExternalGitaly = gitlabchart.HasExternalGitaly(settings.New(inputs.Merged(), nil))

	if len(inputs.Missing) > 0 {
		missing := inputs.Missing[0]
		facts.Unresolved = missing.Field + ": " + missing.Fault().Text()
	}
}

// observeJobs adds all migration Jobs, and the preflight and backup Jobs that prepare this hop.
func (ob observer) observeJobs(ctx context.Context, inst instance, query hopQuery, observed *hopObservation) error {
	liveJobs, err := ob.ListOwn(ctx, inst.Instance, nil, release.Jobs)
	if err != nil {
		return err
	}
	observed.jobs = liveJobs

	inputs := query.observation.target.inputs
	for _, live := range liveJobs {
		isPreparation := live.GetLabels()[upgrade.LabelPreparation] != ""

		switch {
		case isPreparation && upgrade.VersionOf(live) == inputs.Target:
			job, result := ob.observePreparation(ctx, inst, inputs, live)
			observed.facts.Jobs = append(observed.facts.Jobs, job)
			observed.reports[job.Step] = &result
			observed.patches = append(observed.patches, release.JobPatch{Job: live, Patch: result.Stop})

		case !isPreparation && upgrade.Migrates(live):
			job, patches := ob.observeMigration(ctx, inst, live, query.stepJob)
			observed.facts.Jobs = append(observed.facts.Jobs, job)
			observed.patches = append(observed.patches, patches...)

			// The Job's pod may not exist yet, and only a render can show again that its template is outdated.
			if job.OtherPod && !job.Working {
				observed.needsRender = true
			}
		}
	}

	return nil
}

// observePreparation returns the state and the result of a preflight or backup Job.
func (ob observer) observePreparation(
	ctx context.Context, inst instance, inputs plan.Inputs, live *unstructured.Unstructured,
) (decision.Job, upgrade.Result) {
	step := v2alpha1.UpgradeStep(live.GetLabels()[upgrade.LabelPreparation])
	result := upgrade.ResultOf(live, ob.Pods(ctx, live))
	job := decision.Job{
		Name:       live.GetName(),
		Step:       step,
		Version:    upgrade.VersionOf(live),
		State:      result.State,
		At:         result.At,
		Message:    result.Message,
		Evicted:    result.Evicted,
		FilledDisk: result.FilledDisk,
		Outdated:   !preparationOf(inst, inputs, step).SameInputs(live),
	}

	if step == v2alpha1.UpgradeBackup {
		job.Unverified = !upgrade.VerifiesArchive(live)
		if backup := upgradeSpec(inst.Core).Backup; backup != nil && job.Outdated {
			job.OtherArgs = !upgrade.HasBackupArgs(live, backup.ExtraArgs)
		}
	}

	switch result.State {
	case readiness.Running:
		activity := ob.JobActivity(ctx, live)
		job.Working = activity.Working
		job.NeverStarted = activity.NeverStarted
		job.Obstacle = activity.Cause
		job.Unscheduled = activity.Unscheduled
		job.ContainerStuck = activity.ContainerStuck
	case readiness.Failed:
		job.Logs = result.Logs
		job.BatchedPending = result.BatchedPending
		if count := min(len(result.Failures), maxReportedFailures); count > 0 {
			job.Message = strings.Join(result.Failures[:count], "; ")
		}
	case readiness.Complete:
	}

	return job, result
}

// observeMigration returns the state of a migration Job, and the patches that the Job needs.
func (ob observer) observeMigration(
	ctx context.Context, inst instance, live, stepJob *unstructured.Unstructured,
) (decision.Job, []release.JobPatch) {
	job, stopPatch := ob.readMigrationState(ctx, inst, live)
	patches := []release.JobPatch{stopPatch}

	// The unfinished Job of a step is outdated once the spec changes. Older operators did not annotate
	// their Jobs with the digest of the spec, so a patch adds it.
	if job.Step != "" && job.State != readiness.Complete {
		wasSuspended := apimeta.IsStatusConditionTrue(inst.OldStatus.Conditions, v2alpha1.ConditionSuspended)
		sameSpec, annotationPatch := upgrade.SameSpec(live, inst.Core, wasSuspended)
		patches = append(patches, release.JobPatch{Job: live, Patch: annotationPatch})
		job.Outdated = !sameSpec || live.GetDeletionTimestamp() != nil
	}

	switch job.State {
	case readiness.Running:
		activity := ob.JobActivity(ctx, live)
		job.Working = activity.Working
		job.NeverStarted = activity.NeverStarted
		job.Obstacle = activity.Cause
		job.Message, job.Retrying = ob.JobProgress(ctx, live)
		job.OtherPod = stepJob != nil && !upgrade.SameTemplate(live, stepJob)
	case readiness.Failed:
		job.Message = ob.WhyJobFailed(ctx, live)
	case readiness.Complete:
	}

	return job, patches
}

// byName returns the object with the given kind and name, or nil.
func byName(objects []*unstructured.Unstructured, kind, name string) *unstructured.Unstructured {
	for _, obj := range objects {
		if obj.GetKind() == kind && obj.GetName() == name {
			return obj
		}
	}
	return nil
}
