package gitlabcore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// preparation identifies the preflight or the backup Job that the hop would get now.
func (u *upgrader) preparation(step v2alpha1.UpgradeStep) upgrade.Preparation {
	out := upgrade.Preparation{Release: u.p.core.Name, Version: u.p.hop.Version, Inputs: upgrade.SpecDigest(u.p.core.Spec), Now: u.p.Now}
	if step == v2alpha1.UpgradePreflight {
		out.Inputs = u.in.Digest()
	}
	return out
}

func (u *upgrader) startPreflight(ctx context.Context) (o outcome.Outcome, ends bool) {
	const step = v2alpha1.UpgradePreflight
	pl, o := u.tryPlan(ctx, u.p, u.in)
	if o.Stops() {
		return u.cannotStart(step, o)
	}
	running, err := u.runningServers(ctx, u.p.core.Annotations[binding.AnnotationAccept])
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}, true
	}
	job, err := upgrade.Preflight{
		Preparation: u.preparation(step), GitLabVersion: cmp.Or(pl.Migrates(), pl.Rendered.AppVersion), SkipBatched: u.p.skipsBatched(), Running: running,
	}.Job(pl.Rendered.WithHooks())
	if err != nil {
		u.results[step] = upgrade.Result{At: u.p.Now, Unchecked: []string{"the image, PostgreSQL and Redis, because " + u.p.Secrets.Clean(err.Error())}}
		return u.cannotStart(step, outcome.Continue{})
	}
	return u.start(ctx, step, job, v2alpha1.ReasonPreflightFailed)
}

func (u *upgrader) startBackup(ctx context.Context) (o outcome.Outcome, ends bool) {
	const step = v2alpha1.UpgradeBackup
	p := u.p
	at := slices.IndexFunc(u.workloads, func(w *unstructured.Unstructured) bool { return appOf(w) == upgrade.ComponentToolbox })
	if at < 0 {
		return u.cannotStart(step, outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: "the running release has no toolbox to back up with; " +
			"enable gitlab.toolbox, or set spec.upgrade.backup.enabled to false"})
	}
	pl, o := u.tryPlan(ctx, p, u.in)
	if o.Stops() {
		return u.cannotStart(step, o)
	}
	backup := upgrade.Backup{Preparation: u.preparation(step), Args: p.core.Spec.Upgrade.Backup.ExtraArgs, Next: pl.Rendered.Objects}
	ofToolbox, err := u.listOfInstance(ctx, p, map[string]string{upgrade.LabelComponent: upgrade.ComponentToolbox},
		batchv1.SchemeGroupVersion.WithKind("CronJobList"))
	if err == nil {
		backup.Running, err = u.runningServers(ctx, "") // No entry accepts a backup that is lost with the hop.
	}
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}, true
	}
	if schedule := slices.IndexFunc(ofToolbox, upgrade.IsBackupCronJob); schedule >= 0 {
		backup.CronJob = ofToolbox[schedule]
	}
	job, err := backup.Job(u.workloads[at])
	if err != nil {
		return u.cannotStart(step, outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: p.Secrets.Clean(err.Error())})
	}
	return u.start(ctx, step, job, v2alpha1.ReasonBackupFailed)
}

// start creates the Job of a step, and notes why the cluster does not accept it.
func (u *upgrader) start(ctx context.Context, step v2alpha1.UpgradeStep, job *unstructured.Unstructured, failure outcome.Reason) (o outcome.Outcome, ends bool) {
	changes, o := u.Engine.ApplyObjects(ctx, u.p.Owner, release.Rendering{Result: render.Result{Objects: []*unstructured.Unstructured{job}}})
	if failed := changes.Failed(); len(failed) > 0 && !failed[0].Transient {
		return u.cannotStart(step, outcome.Refuse{Reason: failure, Message: u.p.Secrets.Clean(failed[0].Err.Error())})
	}
	if excluded := changes.Of(apply.Excluded); len(excluded) > 0 {
		return u.cannotStart(step, outcome.Refuse{Reason: failure, Message: u.p.Secrets.Clean(excluded[0].Ref.String() + ": " + excluded[0].Reason)})
	}
	return o, o.Stops()
}

// cannotStart lets the next decision of the pass know why a step has no Job.
func (u *upgrader) cannotStart(step v2alpha1.UpgradeStep, why outcome.Outcome) (o outcome.Outcome, ends bool) {
	u.notStarted[step] = why
	return outcome.Continue{}, false
}

// notePreparation writes into the history which steps before the hop have passed or are switched off, and keeps the backup.
func (u *upgrader) notePreparation() {
	p := u.p
	spec := cmp.Or(p.core.Spec.Upgrade, &v2alpha1.Upgrade{})
	if spec.SkipPreflight {
		p.history.Skip(p.hop.Version, v2alpha1.UpgradePreflight)
	}
	if spec.Backup == nil || !spec.Backup.Enabled {
		p.history.Skip(p.hop.Version, v2alpha1.UpgradeBackup)
	}
	if slices.Contains(p.action.Passed, v2alpha1.UpgradePreflight) {
		result := u.results[v2alpha1.UpgradePreflight]
		warning := result.Warning()
		if p.history.Pass(p.hop.Version, v2alpha1.UpgradePreflight, result.At, warning) && warning != "" {
			p.notices = append(p.notices, notice{corev1.EventTypeWarning, v2alpha1.EventPreflightIncomplete, "before chart " + p.hop.Version + ", " + warning})
		}
	}
	if slices.Contains(p.action.Passed, v2alpha1.UpgradeBackup) {
		u.noteBackup(u.results[v2alpha1.UpgradeBackup])
	}
}

func (u *upgrader) noteBackup(result upgrade.Result) {
	p := u.p
	p.backup = &v2alpha1.BackupRecord{
		Archive: result.Archive, Missing: result.Missing, Version: p.core.Status.Version, GitLabVersion: p.core.Status.GitLabVersion,
		FinishedAt: metav1.NewTime(result.At.Truncate(time.Second)),
	}
	warning := result.Warning()
	if len(result.Missing) > 0 {
		warning = strings.TrimSuffix("not in the archive: "+strings.Join(result.Missing, ", ")+"; "+warning, "; ")
	}
	if !p.history.Pass(p.hop.Version, v2alpha1.UpgradeBackup, result.At, warning) {
		return
	}
	message := fmt.Sprintf("chart %s is backed up to %s", p.backup.Version, cmp.Or(result.Archive, "the archive that the log of the Job names"))
	if warning != "" {
		message += "; " + warning
	}
	eventType := corev1.EventTypeNormal
	if result.NotVerified != "" {
		eventType = corev1.EventTypeWarning
	}
	p.notices = append(p.notices, notice{eventType, v2alpha1.EventBackupComplete, message})
}
