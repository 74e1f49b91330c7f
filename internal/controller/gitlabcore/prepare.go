package gitlabcore

import (
	"cmp"
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// preparationRequest asks for the preflight or the backup Job of a hop.
type preparationRequest struct {
	step   v2alpha1.UpgradeStep
	target release.Target
	// workloads are the live ones.
	workloads []*unstructured.Unstructured
}

// plannedJob is such a Job, or the reason why there is none.
type plannedJob struct {
	job *unstructured.Unstructured
	// failure is the reason to report if the cluster refuses the Job.
	failure    outcome.Reason
	notStarted outcome.Outcome
	// unchecked is the result of a preflight that has nothing to run.
	unchecked *upgrade.Result
	secrets   *values.Redactor
}

// preparationOf identifies the preflight or the backup Job that a hop would get now.
func preparationOf(inst instance, in plan.Inputs, step v2alpha1.UpgradeStep) upgrade.Preparation {
	out := upgrade.Preparation{
		Release: inst.Core.Name,
		Version: in.Target,
		Inputs:  upgrade.SpecDigest(inst.Core.Spec),
		Now:     inst.Now,
	}
	if step == v2alpha1.UpgradePreflight {
		out.Inputs = in.Digest()
	}
	return out
}

func (ob observer) planPreparation(
	ctx context.Context,
	inst instance,
	req preparationRequest,
) (out plannedJob, err error) {
	toolbox := slices.IndexFunc(req.workloads, func(w *unstructured.Unstructured) bool {
		return appOf(w) == upgrade.ComponentToolbox
	})
	if req.step == v2alpha1.UpgradeBackup && toolbox < 0 {
		return plannedJob{notStarted: outcome.Refuse{
			Reason: v2alpha1.ReasonBackupFailed,
			Message: "the running release has no toolbox to back up with; " +
				"enable gitlab.toolbox, or set spec.upgrade.backup.enabled to false",
		}}, nil
	}

	pl, o := ob.tryPlan(ctx, inst, req.target.Inputs, req.target.Part)
	switch {
	case o.Stops():
		out.notStarted = o
	case req.step == v2alpha1.UpgradeBackup:
		out, err = ob.planBackup(ctx, inst, req, pl, req.workloads[toolbox])
	default:
		out, err = ob.planPreflight(ctx, inst, req, pl)
	}

	out.secrets = secretsOf(pl)
	return out, err
}

func (ob observer) planPreflight(
	ctx context.Context,
	inst instance,
	req preparationRequest,
	pl *plan.Plan,
) (plannedJob, error) {
	servers, err := ob.runningServers(ctx, inst, inst.Core.Annotations[binding.AnnotationAccept])
	if err != nil {
		return plannedJob{}, err
	}

	out := plannedJob{failure: v2alpha1.ReasonPreflightFailed}
	out.job, err = upgrade.Preflight{
		Preparation:   preparationOf(inst, req.target.Inputs, req.step),
		GitLabVersion: cmp.Or(pl.Migrates(), pl.Rendered.AppVersion),
		SkipBatched:   upgradeSpec(inst.Core).SkipBatchedMigrationCheck,
		Running:       slices.Concat(req.workloads, servers),
	}.Job(pl.Rendered.WithHooks())
	if err != nil {
		unchecked := "the image, PostgreSQL and Redis, because " + pl.Effective.Secrets().Clean(err.Error())
		out = plannedJob{
			notStarted: outcome.Continue{},
			unchecked:  &upgrade.Result{At: inst.Now, Unchecked: []string{unchecked}},
		}
	}

	return out, nil
}

func (ob observer) planBackup(
	ctx context.Context,
	inst instance,
	req preparationRequest,
	pl *plan.Plan,
	toolbox *unstructured.Unstructured,
) (plannedJob, error) {
	schedules, err := ob.ListOwn(
		ctx,
		inst.Instance,
		map[string]string{upgrade.LabelComponent: upgrade.ComponentToolbox},
		"batch/v1/CronJob",
	)
	if err != nil {
		return plannedJob{}, err
	}

	servers, err := ob.runningServers(ctx, inst, "") // No entry accepts a backup that is lost with the hop.
	if err != nil {
		return plannedJob{}, err
	}

	backup := upgrade.Backup{
		Preparation: preparationOf(inst, req.target.Inputs, req.step),
		Args:        inst.Core.Spec.Upgrade.Backup.ExtraArgs,
		Next:        pl.Rendered.Objects,
		Running:     slices.Concat(req.workloads, servers),
	}
	if at := slices.IndexFunc(schedules, layout.IsBackupCronJob); at >= 0 {
		backup.CronJob = schedules[at]
	}

	out := plannedJob{failure: v2alpha1.ReasonBackupFailed}
	if out.job, err = backup.Job(toolbox); err != nil {
		out = plannedJob{notStarted: outcome.Refuse{
			Reason:  out.failure,
			Message: pl.Effective.Secrets().Clean(err.Error()),
		}}
	}

	return out, nil
}

// runningServers returns the objects from which, beside the workloads, a Job learns the hostnames
// that the hop removes: the toolbox's ConfigMaps, and the Services whose removal no entry in
// accepted allows.
func (ob observer) runningServers(
	ctx context.Context,
	inst instance,
	accepted string,
) ([]*unstructured.Unstructured, error) {
	scripts, err := ob.ListOwn(
		ctx,
		inst.Instance,
		map[string]string{upgrade.LabelComponent: upgrade.ComponentToolbox},
		"v1/ConfigMap",
	)
	if err != nil {
		return nil, err
	}
	services, err := ob.ListOwn(ctx, inst.Instance, nil, "v1/Service")
	services = slices.DeleteFunc(services, func(service *unstructured.Unstructured) bool {
		return binding.Removal{Service: service.GetName()}.Accepted(accepted)
	})
	return slices.Concat(scripts, services), err
}

// startPreparation creates the Job, or says why the cluster does not accept it.
func (r *Reconciler) startPreparation(
	ctx context.Context,
	inst instance,
	planned plannedJob,
) (notStarted outcome.Outcome, end decision.Ending) {
	changes, o := r.createJob(ctx, inst, planned.job)
	if failed := changes.Failed(); len(failed) > 0 && !failed[0].Transient {
		return outcome.Refuse{
			Reason:  planned.failure,
			Message: planned.secrets.Clean(failed[0].Err.Error()),
		}, decision.Ending{}
	}
	if excluded := changes.Of(apply.Excluded); len(excluded) > 0 {
		return outcome.Refuse{
			Reason:  planned.failure,
			Message: planned.secrets.Clean(excluded[0].Ref.String() + ": " + excluded[0].Reason),
		}, decision.Ending{}
	}

	return nil, decision.Gathering.End(o)
}

// backup returns status.lastBackup, or nil if the hop has no backup of its own.
func (u upgradeResult) backup(core *v2alpha1.GitLabCore) *v2alpha1.BackupRecord {
	result, passed := u.passed[v2alpha1.UpgradeBackup]
	if !passed {
		return nil
	}
	return &v2alpha1.BackupRecord{
		Archive:       result.Archive,
		Missing:       result.Missing,
		Version:       core.Status.Version,
		GitLabVersion: core.Status.GitLabVersion,
		FinishedAt:    metav1.NewTime(result.At.Truncate(time.Second)),
	}
}

func upgradeSpec(core *v2alpha1.GitLabCore) *v2alpha1.Upgrade {
	if core.Spec.Upgrade == nil {
		return &v2alpha1.Upgrade{}
	}
	return core.Spec.Upgrade
}
