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

// migrationJobs returns the Jobs that work on the database of the instance, from any creator: this
// resource, an earlier one of its name, or Helm.
func (ob observer) migrationJobs(ctx context.Context, inst instance) ([]*unstructured.Unstructured, error) {
	jobs, err := ob.ListOwn(ctx, inst.Instance, nil, release.Jobs)
	return slices.DeleteFunc(jobs, func(job *unstructured.Unstructured) bool { return !upgrade.Migrates(job) }), err
}

// judgeMigration returns the state of such a Job, and the patch that ends its sidecars.
func (ob observer) judgeMigration(
	ctx context.Context,
	inst instance,
	live *unstructured.Unstructured,
) (decision.Job, release.JobPatch) {
	result := ob.JudgeJob(ctx, live)
	return decision.Job{
		Name:    live.GetName(),
		Step:    v2alpha1.UpgradeStep(live.GetLabels()[upgrade.LabelStep]),
		Version: upgrade.VersionOf(live),
		State:   result.State,
		Evicted: result.Evicted,
		Batched: upgrade.WaitsForBatched(live),
		Helm:    apply.HelmOwns(inst.Owner.Release, live),
	}, release.JobPatch{Job: live, Patch: result.Stop}
}

// selectAtRest chooses the objects of a release outside an upgrade. The chart's migrations Job is
// left out if a Job of the last upgrade has done its work, or while an earlier Job is at work.
// Neither of those is pruned. The caller sends the patches, which stop the sidecars of succeeded Jobs.
func (ob observer) selectAtRest(
	ctx context.Context,
	inst instance,
	objects []*unstructured.Unstructured,
) (release.Selection, []release.JobPatch, error) {
	wanted := upgrade.Split(objects).Migrations
	if wanted == nil || inst.Core.Status.RanVersion() == "" {
		return release.Selection{Pick: upgrade.AtRest}, nil, nil
	}

	withoutWanted := func(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
		return slices.DeleteFunc(upgrade.AtRest(objects), func(u *unstructured.Unstructured) bool {
			return object.RefOf(u) == object.RefOf(wanted)
		})
	}
	jobs, err := ob.migrationJobs(ctx, inst)
	if err != nil {
		return release.Selection{}, nil, err
	}

	at := slices.IndexFunc(jobs, func(job *unstructured.Unstructured) bool { return upgrade.Replaces(job, wanted) })
	if at >= 0 {
		return release.Selection{Pick: withoutWanted, NotPruned: []object.Ref{object.RefOf(jobs[at])}}, nil, nil
	}

	var working []object.Ref
	patches := make([]release.JobPatch, 0, len(jobs))
	for _, live := range jobs {
		job, patch := ob.judgeMigration(ctx, inst, live)
		patches = append(patches, patch)
		earlier := job.Name != wanted.GetName() && !job.Batched
		if earlier && job.State == readiness.Running && ob.JobActivity(ctx, live).Working {
			working = append(working, object.RefOf(live))
		}
	}

	if len(working) > 0 {
		return release.Selection{Pick: withoutWanted, Postponed: append(working, object.RefOf(wanted))}, patches, nil
	}

	return release.Selection{Pick: upgrade.AtRest}, patches, nil
}
