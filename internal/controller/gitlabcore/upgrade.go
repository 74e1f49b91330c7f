package gitlabcore

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// beginHop makes the pass one of an upgrade, or of an instance at rest, and notes how far the upgrade is. The status has it on record, so
// that another process goes on from there.
func (p *pass) beginHop(path []plan.Hop) {
	p.Pick, p.hop = upgrade.AtRest, nil
	p.planHistory(path)
	if len(path) == 0 {
		return
	}
	before, to := p.core.Status.Upgrade, path[0].Version
	p.hop = &v2alpha1.UpgradeStatus{Version: to, Hop: 1, Step: upgrade.Steps()[0], StepStartedAt: metav1.NewTime(p.Now)}
	switch {
	case before == nil:
	case before.Step.Prepares():
		p.hop.Hop = before.Hop
	case before.Version == to:
		p.hop = before.DeepCopy()
	case before.Version == p.core.Status.Version:
		p.hop.Hop = before.Hop + 1
	default:
		p.hop.Hop = before.Hop
	}
	p.hop.Hops = p.hop.Hop + int32(len(path)) - 1 //nolint:gosec // a path has a hop for each minor
	p.Part = string(p.hop.Step)
}

// attempt is the one the pass is about.
func (p *pass) attempt() upgrade.Attempt {
	return upgrade.Attempt{Step: p.hop.Step, Version: p.hop.Version, Generation: p.core.Generation}
}

// applyStep applies what the step under way needs, removes the workloads that are no longer rendered, and then creates the Job of
// the step unless there is one. A chart without migrations is applied as a whole.
func (r *Reconciler) applyStep(ctx context.Context, p *pass, rendering release.Rendering, before apply.ChangeSet) outcome.Outcome {
	parts := upgrade.Split(rendering.Objects)
	if parts.Migrations == nil {
		return r.Engine.Apply(ctx, p.Pass, rendering, before)
	}
	p.hop.GitLabVersion = rendering.AppVersion
	p.Keep = []object.Ref{object.RefOf(parts.Job(p.attempt()))}
	p.Pick = func(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
		parts = upgrade.Split(objects) // The engine renders again after it has generated Secrets.
		return parts.Objects(p.hop.Step)
	}
	o := r.Engine.ApplyPart(ctx, p.Pass, rendering, before)
	if o.Stops() {
		return o
	}
	if o = r.removeDisabled(ctx, p, rendering); !o.Stops() && upgrade.RunsJob(p.hop.Step) {
		o = r.startJob(ctx, p, parts.Job(p.attempt()))
	}
	if o.Stops() {
		r.Engine.Memory.ForceFullPass(p.core.UID)
		return o
	}
	return r.checkStep(ctx, p)
}

// removeDisabled prunes the workloads. Where webservice is renamed, the old Deployments stay until a new one has a pod, which is
// before the migrations that old code cannot run with.
func (r *Reconciler) removeDisabled(ctx context.Context, p *pass, rendering release.Rendering) outcome.Outcome {
	if err := r.adoptDisabled(ctx, p); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	keep := release.RefsOf(rendering.Objects)
	for _, hook := range rendering.Hooks {
		keep = append(keep, object.RefOf(hook.Object))
	}
	if p.hop.Step != v2alpha1.UpgradePreMigrations && p.hop.Step != v2alpha1.UpgradeRollout {
		return r.Engine.PruneWorkloads(ctx, p.Pass, keep)
	}
	live, err := r.list(ctx, p, appsv1.SchemeGroupVersion.WithKind("DeploymentList"),
		labels.Merge(p.Owner.Release.Labels(), labels.Set{upgrade.LabelComponent: "webservice"}))
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	rendered := slices.DeleteFunc(slices.Clone(live), func(d *unstructured.Unstructured) bool {
		return !slices.ContainsFunc(keep, func(ref object.Ref) bool { return ref.GVK.Kind == d.GetKind() && ref.Name == d.GetName() })
	})
	if len(rendered) > 0 && len(slices.DeleteFunc(rendered, readiness.Down)) == 0 {
		keep = append(keep, release.RefsOf(live)...)
	}
	return r.Engine.PruneWorkloads(ctx, p.Pass, keep)
}

// adoptDisabled takes over the webservice and Sidekiq Deployments that are still Helm's because they were never rendered, so
// that they are pruned before their database is migrated. Other leftovers of Helm, such as an ingress controller, keep running.
func (r *Reconciler) adoptDisabled(ctx context.Context, p *pass) error {
	if !p.Owner.AdoptHelm {
		return nil
	}
	c, err := r.Engine.ClientFor(p.core.Namespace)
	if err != nil {
		return err
	}
	live, err := r.list(ctx, p, appsv1.SchemeGroupVersion.WithKind("DeploymentList"), nil)
	for _, d := range upgrade.Split(live).Workloads {
		if !apply.HelmOwns(p.Owner.Release, d) {
			continue
		}
		patch := client.MergeFromWithOptions(d.DeepCopy(), client.MergeFromWithOptimisticLock{})
		object.StampRelease(d, p.Owner.Release)
		if err := c.Patch(ctx, d, patch, client.FieldOwner(Manager)); err != nil {
			return fmt.Errorf("adopt Deployment %s: %w", d.GetName(), err)
		}
	}
	return err
}

// checkStep waits for the end of the step under way and then goes on to the next one, which the next pass applies: first it is on
// record.
func (r *Reconciler) checkStep(ctx context.Context, p *pass) outcome.Outcome {
	p.Step = release.Upgrading
	check := r.checkRollout
	if upgrade.RunsJob(p.hop.Step) {
		check = r.checkJob
	}
	if o := check(ctx, p); o.Stops() {
		if wait, waits := o.(outcome.Wait); waits {
			wait.Message = fmt.Sprintf("upgrading to chart %s, step %s: %s", p.hop.Version, p.hop.Step, wait.Message)
			return wait
		}
		return o
	}
	if next := upgrade.Next(p.hop.Step, p.skipsBatched()); next != "" {
		p.hop.Step, p.hop.StepStartedAt = next, metav1.NewTime(p.Now)
	} else {
		p.NewStatus.Version, p.NewStatus.GitLabVersion = p.hop.Version, p.hop.GitLabVersion
	}
	return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: p.progress().Message, After: reconciler.FirstRetry}
}

// checkJob waits for the Job of a step. One that failed for good stays, for its logs, until the spec changes or a person deletes it.
func (r *Reconciler) checkJob(ctx context.Context, p *pass) outcome.Outcome {
	if p.skipsStep() {
		return outcome.Continue{}
	}
	verdict, o := r.judgeJobs(ctx, p)
	switch {
	case o.Stops():
		return o
	case verdict.Done:
		return outcome.Continue{}
	case verdict.Failed != nil:
		reason := outcome.Reason(v2alpha1.ReasonMigrationsFailed)
		if p.hop.Step == v2alpha1.UpgradeBatchedMigrations {
			reason = v2alpha1.ReasonBatchedMigrationsCheckFailed
		}
		return outcome.Refuse{Reason: reason, Message: r.Engine.JobFailure(ctx, verdict.Failed) + "; a change of the spec tries again as well"}
	case verdict.Running != nil:
		var message string
		message, p.retrying = r.Engine.JobProgress(ctx, verdict.Running)
		return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: message, After: reconciler.Interval}
	}
	for _, job := range verdict.Outdated {
		if err := r.deleteJob(ctx, p, job); err != nil {
			return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
		}
	}
	r.Engine.Memory.ForceFullPass(p.core.UID)
	return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: "the Job of the step is created", After: reconciler.FirstRetry}
}

func (r *Reconciler) deleteJob(ctx context.Context, p *pass, job *unstructured.Unstructured) error {
	c, err := r.Engine.ClientFor(p.core.Namespace)
	if err != nil {
		return fmt.Errorf("delete Job %s: %w", job.GetName(), err)
	}
	err = c.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground), client.Preconditions{UID: new(job.GetUID())})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Job %s: %w", job.GetName(), err)
	}
	return nil
}

// judgeJobs reads the migrations Jobs of the instance.
func (r *Reconciler) judgeJobs(ctx context.Context, p *pass) (upgrade.Verdict, outcome.Outcome) {
	jobs, err := r.migrationJobs(ctx, p)
	if err != nil {
		return upgrade.Verdict{}, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	return upgrade.Judge(jobs, p.attempt()), outcome.Continue{}
}

// checkRollout waits until webservice and Sidekiq are rolled out.
func (r *Reconciler) checkRollout(ctx context.Context, p *pass) outcome.Outcome {
	component, err := labels.NewRequirement(upgrade.LabelComponent, selection.In, upgrade.Components())
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: fmt.Errorf("select the workloads of the upgrade: %w", err)}
	}
	selector := labels.SelectorFromSet(p.Owner.Release.Labels()).Add(*component)
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("DeploymentList"))
	if err := r.Engine.Client.List(ctx, list, client.InNamespace(p.core.Namespace), client.MatchingLabelsSelector{Selector: selector}); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: fmt.Errorf("list the workloads of the upgrade: %w", err)}
	}
	refs := make([]object.Ref, 0, len(list.Items))
	for _, o := range slices.DeleteFunc(list.Items, func(o metav1.PartialObjectMetadata) bool { return !metav1.IsControlledBy(&o, p.core) }) {
		refs = append(refs, object.Ref{GVK: appsv1.SchemeGroupVersion.WithKind("Deployment"), Namespace: o.Namespace, Name: o.Name})
	}
	available := r.Engine.Readiness(ctx, refs).Available
	if wait, waits := available.(outcome.Wait); waits {
		wait.Reason = v2alpha1.ReasonUpgrading
		return wait
	}
	return available
}
