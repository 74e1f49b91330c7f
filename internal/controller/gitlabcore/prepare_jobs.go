package gitlabcore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

const (
	// preflightRetry is when a failed preflight Job is replaced, and how long a pod may wait for a node before that is a failure.
	preflightRetry = 5 * time.Minute
	// maxResultAge is how long a preflight or a backup that succeeded counts, and when a failed backup is tried again.
	maxResultAge = 12 * time.Hour

	retrySentence = ". It is checked again every 5 minutes"
)

// preparationJobs are the live Jobs that run before hops.
type preparationJobs struct {
	// preflightJob and backupJob are those of this hop, nil for none.
	preflightJob, backupJob *unstructured.Unstructured
	// refs has all of them. They stay for their logs until the upgrade ends or is canceled.
	refs []object.Ref
}

func (g *gate) readJobs(ctx context.Context) outcome.Outcome {
	jobs, err := g.list(ctx, g.p, batchv1.SchemeGroupVersion.WithKind("JobList"), g.p.Owner.Release.Labels())
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	for _, job := range jobs {
		step := v2alpha1.UpgradeStep(job.GetLabels()[upgrade.LabelPreparation])
		if step == "" {
			continue
		}
		g.refs = append(g.refs, object.RefOf(job))
		switch {
		case !g.p.preparation("").ForHop(job):
		case step == v2alpha1.UpgradePreflight:
			g.preflightJob = job
		case step == v2alpha1.UpgradeBackup:
			g.backupJob = job
		}
	}
	return outcome.Continue{}
}

func (g *gate) remove(ctx context.Context, job *unstructured.Unstructured) outcome.Outcome {
	if job == nil {
		return outcome.Continue{}
	}
	if err := g.deleteJob(ctx, g.p, job); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	return outcome.Continue{}
}

// start creates a Job, and says why the cluster does not accept it.
func (g *gate) start(ctx context.Context, job *unstructured.Unstructured, failure outcome.Reason) outcome.Outcome {
	changes, o := g.Engine.ApplyObjects(ctx, g.p.Owner, release.Rendering{Result: render.Result{Objects: []*unstructured.Unstructured{job}}})
	g.refs = append(g.refs, changes.Refs()...)
	if failed := changes.Failed(); len(failed) > 0 && !failed[0].Transient {
		return outcome.Refuse{Reason: failure, Message: g.p.Secrets.Clean(failed[0].Err.Error())}
	}
	if excluded := changes.Of(apply.Excluded); len(excluded) > 0 {
		return outcome.Refuse{Reason: failure, Message: g.p.Secrets.Clean(excluded[0].Ref.String() + ": " + excluded[0].Reason)}
	}
	return o
}

// obstacle is why the pod of an unfinished Job cannot start. It may first wait a while for a node.
func (g *gate) obstacle(ctx context.Context, job *unstructured.Unstructured, result upgrade.Result) string {
	activity := g.Engine.JobActivity(ctx, job)
	waitsForNode := !strings.HasPrefix(activity.Cause, "container ") && g.p.Now.Sub(result.At) < preflightRetry
	if activity.Cause == "" || !activity.NeverStarted || waitsForNode {
		return ""
	}
	return fmt.Sprintf("Job %s cannot start; %s", job.GetName(), activity.Cause)
}

func running(step v2alpha1.UpgradeStep, job string) outcome.Outcome {
	return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, After: reconciler.Interval, Message: fmt.Sprintf("Job %s is %s", job, upgrade.Describe(step))}
}

func preflightFailed(message string) outcome.Outcome {
	return outcome.Refuse{Reason: v2alpha1.ReasonPreflightFailed, Message: message}
}

// checkPreflight is Continue once the references are resolved and the Job has passed.
func (g *gate) checkPreflight(ctx context.Context) outcome.Outcome {
	p, job := g.p, g.preflightJob
	if len(g.in.Missing) > 0 {
		m := g.in.Missing[0]
		return preflightFailed(m.Field + ": " + m.Message + "; " + m.Remedy)
	}
	if p.upgradeSpec().SkipPreflight {
		p.history.Skip(p.hop.Version, v2alpha1.UpgradePreflight)
		return g.remove(ctx, job)
	}
	wanted := p.preparation(g.in.Digest())
	if job == nil {
		return g.startPreflight(ctx, wanted)
	}
	pods := g.Engine.Pods(ctx, job)
	result := upgrade.ResultOf(job, pods)
	age := p.Now.Sub(result.At)
	due := result.State == readiness.Failed && (age >= preflightRetry || p.Requested()) || result.State == readiness.Complete && age >= maxResultAge
	if due || !wanted.SameInputs(job) {
		if o := g.remove(ctx, job); o.Stops() {
			return o
		}
		return g.startPreflight(ctx, wanted)
	}
	failures, unchecked := upgrade.Findings(job, result.Report)
	switch result.State {
	case readiness.Complete:
		if result.NoInterpreter {
			unchecked = []string{"PostgreSQL and Redis, because the image has no Ruby"}
		}
		g.passPreflight(result.At, unchecked)
		return outcome.Continue{}
	case readiness.Failed:
		_, message := readiness.CheckJob(job)
		if len(failures) > 0 {
			message = strings.Join(failures[:min(len(failures), 4)], "; ")
		}
		return preflightFailed(message + retrySentence + readiness.LastFailure(pods))
	case readiness.Running:
	}
	if obstacle := g.obstacle(ctx, job, result); obstacle != "" {
		return preflightFailed(obstacle + "; check the image, its pull secrets and the pod's other settings")
	}
	return g.preflightRuns(job.GetName())
}

// preflightRuns keeps a failure in the status while it is checked again, so that its alert keeps firing.
func (g *gate) preflightRuns(job string) outcome.Outcome {
	last := g.lastFailure(v2alpha1.ReasonPreflightFailed)
	if last != nil && (last.ObservedGeneration == g.p.core.Generation && strings.Contains(last.Message, retrySentence) || !g.nextWindow.IsZero()) {
		return preflightFailed(findingOf(last) + retrySentence + ", and Job " + job + " does so now")
	}
	return running(v2alpha1.UpgradePreflight, job)
}

func (g *gate) startPreflight(ctx context.Context, wanted upgrade.Preparation) outcome.Outcome {
	pl, o := g.tryPlan(ctx, g.p, g.in)
	if o.Stops() {
		return o
	}
	check := upgrade.Preflight{Preparation: wanted, GitLabVersion: cmp.Or(pl.Migrates(), pl.Rendered.AppVersion), SkipBatched: g.p.skipsBatched()}
	job, err := check.Job(pl.Rendered.Objects)
	if err != nil {
		g.passPreflight(g.p.Now, []string{"the image, PostgreSQL and Redis, because " + g.p.Secrets.Clean(err.Error())})
		return outcome.Continue{}
	}
	if o = g.start(ctx, job, v2alpha1.ReasonPreflightFailed); o.Stops() {
		return o
	}
	return g.preflightRuns(job.GetName())
}

func (g *gate) passPreflight(at time.Time, unchecked []string) {
	p, warning := g.p, ""
	if len(unchecked) > 0 {
		warning = "not checked: " + strings.Join(unchecked[:min(len(unchecked), 16)], ", ")
	}
	if p.history.Pass(p.hop.Version, v2alpha1.UpgradePreflight, at, warning) && warning != "" {
		p.notices = append(p.notices, notice{corev1.EventTypeWarning, v2alpha1.EventPreflightIncomplete, "before chart " + p.hop.Version + ", " + warning})
	}
}

// checkBackup is Continue once the upgrade has a recent backup, or needs none. While the window is closed it starts none, and only
// reports one that runs or has failed.
func (g *gate) checkBackup(ctx context.Context, open bool) outcome.Outcome {
	p, job, spec := g.p, g.backupJob, g.p.upgradeSpec().Backup
	if spec == nil || !spec.Enabled {
		p.history.Skip(p.hop.Version, v2alpha1.UpgradeBackup)
		g.backupJob = nil
		return g.remove(ctx, job)
	}
	wanted := p.preparation(strconv.FormatInt(p.core.Generation, 10))
	if job != nil {
		o, replace := g.judgeBackup(ctx, wanted)
		if !replace || !open {
			return o
		}
		if o = g.remove(ctx, job); o.Stops() {
			return o
		}
	} else if !open || p.Now.Sub(p.history.LastBackup(p.hop.Version)) < maxResultAge {
		return outcome.Continue{}
	}
	return g.startBackup(ctx, upgrade.Backup{Preparation: wanted, Args: spec.ExtraArgs})
}

// judgeBackup says what the backup Job means for the hop, and whether another is due. One that is at work is never replaced.
func (g *gate) judgeBackup(ctx context.Context, wanted upgrade.Preparation) (o outcome.Outcome, replace bool) {
	p, job := g.p, g.backupJob
	result := upgrade.ResultOf(job, g.Engine.Pods(ctx, job))
	old, retry := p.Now.Sub(result.At) >= maxResultAge, !wanted.SameInputs(job) || p.Requested()
	switch result.State {
	case readiness.Complete:
		if !old && g.nextWindow.IsZero() && p.history.Pass(p.hop.Version, v2alpha1.UpgradeBackup, result.At, "") {
			p.notices = append(p.notices, notice{corev1.EventTypeNormal, v2alpha1.EventBackupComplete, fmt.Sprintf(
				"chart %s is backed up, and the log names the archive: kubectl logs -n %s job/%s", p.core.Status.Version, job.GetNamespace(), job.GetName())})
		}
		return outcome.Continue{}, old
	case readiness.Failed:
		return outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: g.Engine.JobFailure(ctx, job)}, old || retry
	case readiness.Running:
	}
	if obstacle := g.obstacle(ctx, job, result); obstacle != "" {
		return outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: fmt.Sprintf(
			"%s. To run it again: kubectl delete job -n %s %s", obstacle, job.GetNamespace(), job.GetName())}, retry
	}
	return running(v2alpha1.UpgradeBackup, job.GetName()), false
}

func (g *gate) startBackup(ctx context.Context, backup upgrade.Backup) outcome.Outcome {
	live, err := g.list(ctx, g.p, appsv1.SchemeGroupVersion.WithKind("DeploymentList"), map[string]string{upgrade.LabelComponent: upgrade.ComponentToolbox})
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	at := slices.IndexFunc(live, g.p.ofInstance)
	if at < 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: "the running release has no toolbox to back up with; " +
			"enable gitlab.toolbox, or set spec.upgrade.backup.enabled to false"}
	}
	job, err := backup.Job(live[at])
	if err != nil {
		return outcome.Refuse{Reason: v2alpha1.ReasonBackupFailed, Message: err.Error()}
	}
	if o := g.start(ctx, job, v2alpha1.ReasonBackupFailed); o.Stops() {
		return o
	}
	return running(v2alpha1.UpgradeBackup, job.GetName())
}
