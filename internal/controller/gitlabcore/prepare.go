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

// preparationRequest asks for one of the two Jobs that prepare the upgrade to the next chart version.
// The preflight Job checks the new image, PostgreSQL and Redis. The backup Job backs up the running GitLab.
type preparationRequest struct {
	// step is UpgradePreflight or UpgradeBackup.
	step v2alpha1.UpgradeStep
	// target is the chart version to upgrade to.
	target release.Target
	// workloads holds the live Deployments and StatefulSets of the instance.
	workloads []*unstructured.Unstructured
}

// plannedJob is a preflight or backup Job that is ready to be created, or the reason why there is none.
type plannedJob struct {
	job *unstructured.Unstructured
	// failureReason is the condition reason to report if the cluster refuses the Job.
	failureReason outcome.Reason
	// notStarted is set if job is nil. It is Continue if the upgrade may proceed without the Job.
	notStarted outcome.Outcome
	// unchecked replaces the result of a preflight Job that could not be built.
	unchecked *upgrade.Result
	// secrets masks the secret values of the target. It is nil if they were not computed.
	secrets *values.Redactor
}

// planPreparation renders the target chart and builds the requested Job, without creating it.
func (ob observer) planPreparation(ctx context.Context, inst instance, req preparationRequest) (plannedJob, error) {
	toolbox := findComponent(req.workloads, upgrade.ComponentToolbox)
	if req.step == v2alpha1.UpgradeBackup && toolbox == nil {
		return plannedJob{notStarted: outcome.Refuse{
			Reason: v2alpha1.ReasonBackupFailed,
			Message: "the running release has no toolbox to back up with; " +
				"enable gitlab.toolbox, or set spec.upgrade.backup.enabled to false",
		}}, nil
	}

	review, planOutcome := ob.tryPlan(ctx, inst, req.target.Inputs, req.target.Part)

	var planned plannedJob
	var err error
	switch {
	case planOutcome.Stops():
		planned.notStarted = planOutcome
	case req.step == v2alpha1.UpgradeBackup:
		planned, err = ob.planBackup(ctx, inst, req, &review.Plan, toolbox)
	default:
		planned, err = ob.planPreflight(ctx, inst, req, &review.Plan)
	}

	// The caller masks its messages with these secrets, even after an error.
	planned.secrets = secretsOf(review)
	return planned, err
}

// planPreflight builds the preflight Job. If that is not possible, the upgrade proceeds and reports
// which checks were left out.
func (ob observer) planPreflight(
	ctx context.Context, inst instance, req preparationRequest, targetPlan *plan.Plan,
) (plannedJob, error) {
	acceptedRemovals := inst.Core.Annotations[binding.AnnotationAccept]
	hostSources, err := ob.listHostSources(ctx, inst, acceptedRemovals)
	if err != nil {
		return plannedJob{}, err
	}

	builder := upgrade.Preflight{
		Preparation:   preparationOf(inst, req.target.Inputs, req.step),
		GitLabVersion: cmp.Or(targetPlan.Migrates(), targetPlan.Rendered.AppVersion),
		SkipBatched:   upgradeSpec(inst.Core).SkipBatchedMigrationCheck,
		Running:       slices.Concat(req.workloads, hostSources),
	}

	job, err := builder.Job(targetPlan.Rendered.WithHooks())
	if err != nil {
		return skippedPreflight(err, targetPlan.Effective.Secrets(), inst.Now), nil
	}

	return plannedJob{job: job, failureReason: v2alpha1.ReasonPreflightFailed}, nil
}

func skippedPreflight(cause error, secrets values.Redactor, now time.Time) plannedJob {
	unchecked := "the image, PostgreSQL and Redis, because " + secrets.Clean(cause.Error())
	return plannedJob{
		notStarted: outcome.Continue{},
		unchecked:  &upgrade.Result{At: now, Unchecked: []string{unchecked}},
	}
}

// planBackup builds the backup Job from the running toolbox. If that is not possible, the upgrade is refused.
func (ob observer) planBackup(
	ctx context.Context, inst instance, req preparationRequest, targetPlan *plan.Plan,
	toolbox *unstructured.Unstructured,
) (plannedJob, error) {
	cronJobs, err := ob.ListOwn(ctx, inst.Instance, toolboxLabels(), "batch/v1/CronJob")
	if err != nil {
		return plannedJob{}, err
	}

	// A backup must not go to a server that the upgrade removes, even if the user has accepted that removal.
	const noAcceptedRemovals = ""
	hostSources, err := ob.listHostSources(ctx, inst, noAcceptedRemovals)
	if err != nil {
		return plannedJob{}, err
	}

	builder := upgrade.Backup{
		Preparation: preparationOf(inst, req.target.Inputs, req.step),
		Args:        inst.Core.Spec.Upgrade.Backup.ExtraArgs,
		Next:        targetPlan.Rendered.Objects,
		Running:     slices.Concat(req.workloads, hostSources),
	}
	if i := slices.IndexFunc(cronJobs, layout.IsBackupCronJob); i >= 0 {
		builder.CronJob = cronJobs[i]
	}

	job, err := builder.Job(toolbox)
	if err != nil {
		return refusedBackup(err, targetPlan.Effective.Secrets()), nil
	}

	return plannedJob{job: job, failureReason: v2alpha1.ReasonBackupFailed}, nil
}

func refusedBackup(cause error, secrets values.Redactor) plannedJob {
	refusal := outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: secrets.Clean(cause.Error())}
	return plannedJob{notStarted: refusal}
}

// preparationOf identifies the Job that a step needs now. A live Job with other inputs is outdated.
// A backup depends only on the spec, whereas a preflight depends on all inputs of the chart.
func preparationOf(inst instance, inputs plan.Inputs, step v2alpha1.UpgradeStep) upgrade.Preparation {
	preparation := upgrade.Preparation{Release: inst.Core.Name, Version: inputs.Target, Now: inst.Now}
	if step == v2alpha1.UpgradePreflight {
		preparation.Inputs = inputs.Digest()
	} else {
		preparation.Inputs = upgrade.SpecDigest(inst.Core.Spec)
	}
	return preparation
}

// listHostSources returns the toolbox's ConfigMaps and the release's Services. Together with the workloads,
// they show which hostnames the upgrade removes. Services whose removal is accepted are left out.
func (ob observer) listHostSources(
	ctx context.Context, inst instance, acceptedRemovals string,
) ([]*unstructured.Unstructured, error) {
	configMaps, err := ob.ListOwn(ctx, inst.Instance, toolboxLabels(), "v1/ConfigMap")
	if err != nil {
		return nil, err
	}

	services, err := ob.ListOwn(ctx, inst.Instance, nil, "v1/Service")
	if err != nil {
		return nil, err
	}
	services = slices.DeleteFunc(services, func(service *unstructured.Unstructured) bool {
		return binding.Removal{Service: service.GetName()}.Accepted(acceptedRemovals)
	})

	return slices.Concat(configMaps, services), nil
}

func toolboxLabels() map[string]string {
	return map[string]string{upgrade.LabelComponent: upgrade.ComponentToolbox}
}

// startPreparation creates a planned Job. If the Job is refused, notStarted says why. A transient error
// ends the reconcile instead, so that it is retried.
func (r *Reconciler) startPreparation(
	ctx context.Context, inst instance, planned plannedJob,
) (notStarted outcome.Outcome, ending decision.Ending) {
	changes, applyOutcome := r.createJob(ctx, inst, planned.job)
	failed := changes.Failed()
	excluded := changes.Of(apply.Excluded)

	var message string
	switch {
	case len(failed) > 0 && !failed[0].Transient:
		message = failed[0].Err.Error()
	case len(excluded) > 0:
		message = excluded[0].Ref.String() + ": " + excluded[0].Reason
	default:
		return nil, decision.Gathering.End(applyOutcome)
	}

	return outcome.Refuse{Reason: planned.failureReason, Message: planned.secrets.Clean(message)}, decision.Ending{}
}

// backup returns the new status.lastBackup, or nil if no backup was taken for this chart version.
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

// upgradeSpec returns spec.upgrade, or an empty value if it is not set.
func upgradeSpec(core *v2alpha1.GitLabCore) *v2alpha1.Upgrade {
	if core.Spec.Upgrade == nil {
		return &v2alpha1.Upgrade{}
	}
	return core.Spec.Upgrade
}
