package gitlabcore

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// selectAtRest chooses the objects to apply while the release is at rest, that is, outside an upgrade.
// It leaves out the chart's migrations Job if that Job would repeat finished work, or would migrate the
// database while another Job does. The caller sends the patches, which stop the sidecars of succeeded Jobs.
func (ob observer) selectAtRest(
	ctx context.Context, inst instance, objects []*unstructured.Unstructured,
) (release.Selection, []release.JobPatch, error) {
	selection := release.Selection{Pick: upgrade.AtRest}

	renderedJob := upgrade.Split(objects).Migrations
	isFirstInstall := inst.Core.Status.RanVersion() == ""
	if renderedJob == nil || isFirstInstall {
		return selection, nil, nil
	}

	liveJobs, err := ob.listMigrationJobs(ctx, inst)
	if err != nil {
		return release.Selection{}, nil, err
	}

	// A Job of the last upgrade may have run these migrations already. It then stays in the rendered Job's place.
	for _, live := range liveJobs {
		if upgrade.Replaces(live, renderedJob) {
			selection.Pick = atRestWithout(renderedJob)
			selection.NotPruned = []object.Ref{object.RefOf(live)}
			return selection, nil, nil
		}
	}

	// The rendered Job waits for earlier migrations, and a prune must not interrupt them.
	activeJobs, patches := ob.findActiveMigrations(ctx, inst, liveJobs, renderedJob.GetName())
	if len(activeJobs) > 0 {
		selection.Pick = atRestWithout(renderedJob)
		selection.Postponed = slices.Concat(activeJobs, []object.Ref{object.RefOf(renderedJob)})
	}

	return selection, patches, nil
}

// atRestWithout returns a filter that works like upgrade.AtRest, and also removes the given Job.
func atRestWithout(job *unstructured.Unstructured) func([]*unstructured.Unstructured) []*unstructured.Unstructured {
	isJob := func(obj *unstructured.Unstructured) bool { return object.RefOf(obj) == object.RefOf(job) }

	return func(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
		return slices.DeleteFunc(upgrade.AtRest(objects), isJob)
	}
}

// findActiveMigrations returns the Jobs, other than the rendered Job, that are migrating the database
// right now. A Job that only waits for batched background migrations does not count.
func (ob observer) findActiveMigrations(
	ctx context.Context, inst instance, liveJobs []*unstructured.Unstructured, renderedName string,
) (active []object.Ref, stopPatches []release.JobPatch) {
	for _, live := range liveJobs {
		job, stopPatch := ob.readMigrationState(ctx, inst, live)
		stopPatches = append(stopPatches, stopPatch)

		isEarlierMigration := job.Name != renderedName && !job.Batched
		if isEarlierMigration && job.State == readiness.Running && ob.JobActivity(ctx, live).Working {
			active = append(active, object.RefOf(live))
		}
	}

	return active, stopPatches
}

// listMigrationJobs returns the Jobs that migrate the database of an instance. They may have been created
// for this GitLabCore, for an earlier GitLabCore of the same name, or by Helm.
func (ob observer) listMigrationJobs(ctx context.Context, inst instance) ([]*unstructured.Unstructured, error) {
	jobs, err := ob.ListOwn(ctx, inst.Instance, nil, release.Jobs)
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(jobs, func(job *unstructured.Unstructured) bool { return !upgrade.Migrates(job) }), nil
}

// readMigrationState returns the state of a migration Job, and the patch that stops its sidecars. The
// patch is empty unless a sidecar keeps a succeeded Job from completing.
func (ob observer) readMigrationState(
	ctx context.Context, inst instance, live *unstructured.Unstructured,
) (decision.Job, release.JobPatch) {
	result := ob.JudgeJob(ctx, live)
	job := decision.Job{
		Name:    live.GetName(),
		Step:    v2alpha1.UpgradeStep(live.GetLabels()[upgrade.LabelStep]),
		Version: upgrade.VersionOf(live),
		State:   result.State,
		Evicted: result.Evicted,
		Batched: upgrade.WaitsForBatched(live),
		Helm:    apply.HelmOwns(inst.Owner.Release, live),
	}

	return job, release.JobPatch{Job: live, Patch: result.Stop}
}
