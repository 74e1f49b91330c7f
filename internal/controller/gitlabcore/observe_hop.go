package gitlabcore

import (
	"context"
	"slices"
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

// hopQuery is the part of an upgrade that the reconcile knows without asking the cluster.
type hopQuery struct {
	observation observation
	// running are the inputs of the version that the hop leaves.
	running     plan.Inputs
	stepApplied bool
	// stepJob is the Job of the step, nil unless the reconcile has rendered it.
	stepJob       *unstructured.Unstructured
	completedJobs []v2alpha1.CompletedJob
}

// hopObservation is the input of one decision, with the live objects behind it.
type hopObservation struct {
	facts           decision.Observation
	jobs, workloads []*unstructured.Unstructured
	// reports are those of the preflight and the backup.
	reports map[v2alpha1.UpgradeStep]*upgrade.Result
	// patches have to be sent, and needsRender says that the next reconcile has to render. Both
	// also hold after an error.
	patches     []release.JobPatch
	needsRender bool
}

// observeHop reads the Jobs and workloads without a cache: a stale answer could start a migration.
func (ob observer) observeHop(ctx context.Context, inst instance, q hopQuery) (seen hopObservation, err error) {
	in := q.observation.target.inputs
	seen.reports = map[v2alpha1.UpgradeStep]*upgrade.Result{}
	seen.facts = decision.Observation{
		Core:        inst.Core,
		Path:        q.observation.target.path,
		Now:         inst.Now,
		Requested:   inst.Requested(),
		StepApplied: q.stepApplied,
		LastFailure: q.observation.lastFailure,
	}
	if seen.jobs, err = ob.ListOwn(ctx, inst.Instance, nil, release.Jobs); err != nil {
		return seen, err
	}

	for _, live := range seen.jobs {
		switch step := v2alpha1.UpgradeStep(live.GetLabels()[upgrade.LabelPreparation]); {
		case step != "" && upgrade.VersionOf(live) == in.Target:
			job, result := ob.observePreparation(ctx, live, step, preparationOf(inst, in, step))
			if backup := upgradeSpec(inst.Core).Backup; backup != nil && step == v2alpha1.UpgradeBackup {
				job.OtherArgs = job.Outdated && !upgrade.HasBackupArgs(live, backup.ExtraArgs)
			}
			seen.facts.Jobs = append(seen.facts.Jobs, job)
			seen.reports[step] = &result
			seen.patches = append(seen.patches, release.JobPatch{Job: live, Patch: result.Stop})
		case step == "" && upgrade.Migrates(live):
			job, patches := ob.observeMigration(ctx, inst, live, q.stepJob)
			seen.facts.Jobs = append(seen.facts.Jobs, job)
			seen.patches = append(seen.patches, patches...)
			if job.OtherPod && !job.Working {
				seen.needsRender = true // Its pod may not be there yet, and only a render shows that it is another.
			}
		}
	}

	if !q.stepApplied {
		if !decision.Cancelable(&inst.Core.Status) {
			return seen, nil
		}
		seen.facts.LastBackup = q.observation.plannedHistory().LastBackup(in.Target)
		seen.facts.ValuesChanged = valuesChanged(inst.Core, q.running)
		seen.facts.WorkloadsPostponed = ob.PostponesWorkloads(inst.Instance)
		seen.facts.RunningChartMissing = q.running.ChartErr != nil
		seen.facts.ExternalGitaly = gitlabchart.HasExternalGitaly(settings.New(in.Merged(), nil))
		if len(in.Missing) > 0 {
			seen.facts.Unresolved = in.Missing[0].Field + ": " + in.Missing[0].Fault().Text()
		}
	}

	return ob.observeComponents(ctx, inst, q, seen)
}

func (ob observer) observePreparation(
	ctx context.Context,
	live *unstructured.Unstructured,
	step v2alpha1.UpgradeStep,
	wanted upgrade.Preparation,
) (decision.Job, upgrade.Result) {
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
		Outdated:   !wanted.SameInputs(live),
		Unverified: step == v2alpha1.UpgradeBackup && !upgrade.VerifiesArchive(live),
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
		if len(result.Failures) > 0 {
			job.Message = strings.Join(result.Failures[:min(len(result.Failures), 4)], "; ")
		}
	case readiness.Complete:
	}

	return job, result
}

func (ob observer) observeMigration(
	ctx context.Context,
	inst instance,
	live, stepJob *unstructured.Unstructured,
) (decision.Job, []release.JobPatch) {
	job, stop := ob.judgeMigration(ctx, inst, live)
	patches := []release.JobPatch{stop}
	if job.Step != "" && job.State != readiness.Complete {
		same, mark := upgrade.SameSpec(
			live,
			inst.Core,
			apimeta.IsStatusConditionTrue(inst.OldStatus.Conditions, v2alpha1.ConditionSuspended),
		)
		patches = append(patches, release.JobPatch{Job: live, Patch: mark})
		job.Outdated = !same || live.GetDeletionTimestamp() != nil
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

func appOf(o *unstructured.Unstructured) string { return o.GetLabels()[upgrade.LabelComponent] }

// byName is nil where there is no such object.
func byName(objects []*unstructured.Unstructured, kind, name string) *unstructured.Unstructured {
	at := slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool {
		return o.GetKind() == kind && o.GetName() == name
	})
	if at >= 0 {
		return objects[at]
	}
	return nil
}
