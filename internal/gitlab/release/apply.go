package release

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Selection chooses among the rendered objects. The zero value applies them all.
type Selection struct {
	// Pick returns the objects to apply.
	Pick func([]*unstructured.Unstructured) []*unstructured.Unstructured
	// Postponed are Jobs that Pick leaves out for now. They are not pruned, Ready waits for them,
	// and the next reconcile renders again.
	Postponed []object.Ref
	// NotPruned stay although Pick leaves them out, and leave nothing for the next reconcile to do.
	NotPruned []object.Ref
}

func (s Selection) pick(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	if s.Pick == nil {
		return objects
	}
	return s.Pick(objects)
}

// ApplyRequest is a rendering whose hooks are done and whose attempt is on record.
type ApplyRequest struct {
	Target    Target
	Rendering Rendering
	Selection Selection
	// Before are the objects of the release that the caller has applied already.
	Before apply.ChangeSet
	// Check is the verdict on the plan, Hooks the result of RunHooks, and Checkpoint the result of RecordAttempt.
	Check      Check
	Hooks      HooksResult
	Checkpoint Checkpoint
}

// ApplyResult is the effect of an apply. The zero value says that nothing was applied.
type ApplyResult struct {
	// Version is set if the release is applied whole, and GitLabVersion is the version of GitLab then.
	Version, GitLabVersion string
	// Rendered are all objects. They differ from those of the request if the chart was rendered
	// again with generated Secrets.
	Rendered []*unstructured.Unstructured
	// LastAppliedDigest identifies the stored copy of the objects. It is nil if the apply did not come to store them.
	LastAppliedDigest *string

	// excluded names the rendered objects that the release may not apply, each with the reason.
	excluded []string
	pruned   pruneResult
	rollout  Rollout
}

// Health returns the verdict on the applied workloads. It is empty if they are known to be healthy,
// or were not checked.
func (a ApplyResult) Health() health.Report { return a.rollout.Report }

// Apply applies a release, prunes it and checks its workloads.
func (e *Engine) Apply(ctx context.Context, inst Instance, req ApplyRequest) (ApplyResult, decision.Ending) {
	out, applied := e.applyRendering(ctx, inst, req)
	end := decision.Applying.End(applied.Outcome)
	if end.Stops() {
		e.remember(inst, applied, req.Check.Secrets)
		return out, end
	}

	out.Version = req.Target.Version()
	out.GitLabVersion = req.Rendering.AppVersion
	applied.Changes = slices.Concat(req.Before, applied.Changes)
	applied.More = applied.More || len(req.Selection.Postponed) > 0
	wanted := e.wantedAfter(inst, req, applied.Changes)
	wanted.keep(applied.neededByKeptPods(), inst.OldStatus.RenderedKinds)
	out.pruned = e.prune(ctx, inst, PruneRequest{
		Target:     req.Target,
		Keep:       wanted.objects,
		Checkpoint: req.Checkpoint,
	}, wanted.kinds)
	if !out.pruned.complete() {
		applied.PendingPrune = &wanted
	}

	e.remember(inst, applied, req.Check.Secrets)
	out.rollout, end = e.checkApplied(ctx, inst, slices.Concat(Workloads(applied.Changes), req.Selection.Postponed))
	return out, end
}

// ApplyPart applies one step on the way to a version. It prunes nothing, and the version does not count as applied.
func (e *Engine) ApplyPart(ctx context.Context, inst Instance, req ApplyRequest) (ApplyResult, decision.Ending) {
	out, applied := e.applyRendering(ctx, inst, req)
	applied.Changes = slices.Concat(req.Before, applied.Changes)
	e.remember(inst, applied, req.Check.Secrets)
	return out, decision.Upgrading.End(applied.Outcome)
}

// applyRendering applies the Secrets that the chart generates, and then the selected objects.
func (e *Engine) applyRendering(ctx context.Context, inst Instance, req ApplyRequest) (ApplyResult, Applied) {
	rendering, o := e.generateSecrets(ctx, inst.Owner, req.Rendering)
	if o.Stops() {
		return ApplyResult{}, Applied{Digest: req.Target.digest, Outcome: o}
	}

	out := ApplyResult{Rendered: rendering.Objects}
	rendering.CompletedJobs = completedAmong(inst.OldStatus.CompletedJobs, rendering.Objects)
	rendering.Objects = req.Selection.pick(rendering.Objects)
	out.LastAppliedDigest = new(e.saveLastApplied(ctx, inst, rendering, lastApplied{
		Version: req.Target.Version(),
		Checked: &req.Check.checked,
	}))
	applied := e.applyUncontested(ctx, inst, rendering, req.Target.digest)
	applied.More = req.Hooks.completed != nil // The next reconcile deletes the finished hooks.
	out.excluded = excluded(applied.Changes)
	e.logChanges(
		ctx,
		inst,
		req.Target.Version(),
		applied.Changes,
		e.Memory.Drifted(inst.UID(), applied.Digest, applied.Changes),
	)
	return out, applied
}

// applyUncontested applies the objects that are not left to another controller.
func (e *Engine) applyUncontested(ctx context.Context, inst Instance, rendering Rendering, digest string) Applied {
	rendering, skipped := skipContested(rendering, inst.Owner, e.Memory.Contested(inst.UID(), digest, inst.Now))
	rendering.revertsUndo = e.revertsUndo(inst, digest)

	applied := e.applyStartable(ctx, inst, rendering)
	applied.Digest = digest
	applied.Changes = slices.Concat(skipped, applied.Changes)

	return applied
}

// revertsUndo selects the workloads whose settings from kubectl rollout undo are removed: all for
// an edit or on request, and otherwise those that changed while this process watched. The start of
// an operator restarts no pod.
func (e *Engine) revertsUndo(inst Instance, digest string) func(*unstructured.Unstructured) bool {
	appliesEdit := digest != repairDigest(inst) && inst.OldStatus.HooksGeneration != inst.Object.GetGeneration()
	asked := inst.Requested() || appliesEdit
	prints := e.Memory.recall(inst.UID()).prints
	return func(live *unstructured.Unstructured) bool {
		left, watched := prints[object.RefOf(live)]
		return asked || (watched && left != object.Fingerprint(live))
	}
}

// Unchanged returns the work that an earlier reconcile with this target has left. It reports false
// if the release has to be applied, because the inputs or an object have changed.
func (r Reader) Unchanged(ctx context.Context, inst Instance, target Target) (Rest, bool) {
	rest, unchanged := r.unchanged(ctx, inst, target.digest)
	return rest, unchanged && inst.HooksDone(target.Version())
}

// ResumeRequest is a release that needs no apply.
type ResumeRequest struct {
	Target Target
	// Rest is the result of Unchanged.
	Rest Rest
	// NotPruned stay although they are not rendered.
	NotPruned []object.Ref
}

// Resume repeats an incomplete prune and checks the workloads. If the last apply failed a moment
// ago, that is still the outcome.
func (e *Engine) Resume(ctx context.Context, inst Instance, req ResumeRequest) (out ApplyResult, end decision.Ending) {
	out.excluded = req.Rest.Excluded
	if req.Rest.Failed != nil {
		return out, decision.Applying.End(req.Rest.Failed)
	}
	if wanted := req.Rest.PendingPrune; wanted != nil {
		out.pruned = e.prune(ctx, inst, PruneRequest{
			Target: req.Target,
			Keep:   slices.Concat(wanted.objects, req.NotPruned),
		}, wanted.kinds)
		if out.pruned.complete() {
			e.Memory.update(inst.UID(), func(known *remembered) { known.pendingPrune = nil })
		}
	}

	out.rollout, end = e.checkApplied(ctx, inst, req.Rest.Workloads)
	return out, end
}

// checkApplied ends the reconcile of a release that is applied whole. No other ending lets Ready
// become True, except a suspension.
func (e *Engine) checkApplied(ctx context.Context, inst Instance, workloads []object.Ref) (Rollout, decision.Ending) {
	if inst.Workloads != nil {
		workloads = inst.Workloads
	}
	if err := e.protectClaims(ctx, inst); err != nil {
		logf.FromContext(ctx).Error(err, "a claim stays unprotected until the next reconcile")
	}
	rollout := e.Reader().CheckWorkloads(ctx, inst, HealthQuery{
		Expected:      workloads,
		CompletedJobs: inst.OldStatus.CompletedJobs,
	})
	e.PatchJobs(ctx, StopPatches(rollout.Report))
	rollout.contested = e.Reader().ContestedDrift(ctx, inst)
	return rollout, decision.CheckingWorkloads.End(rollout.Available)
}

// excluded names the objects that a release may not apply, each with the reason.
func excluded(changes apply.ChangeSet) []string {
	left := changes.Of(apply.Excluded)
	out := make([]string, 0, len(left))
	for _, c := range left {
		out = append(out, c.Ref.String()+": "+c.Reason)
	}
	return out
}

// skipContested takes the objects that are left to another writer out of a rendering and says so of each.
func skipContested(rendering Rendering, owner apply.Owner, contested []object.Ref) (Rendering, apply.ChangeSet) {
	var left apply.ChangeSet
	rendering.Objects = slices.DeleteFunc(slices.Clone(rendering.Objects), func(o *unstructured.Unstructured) bool {
		ref := object.RefOf(o)
		inside := ref
		if inside.Namespace == "" {
			inside.Namespace = owner.Release.Namespace
		}

		at := slices.IndexFunc(contested, func(c object.Ref) bool { return c.Same(ref) || c.Same(inside) })
		if at >= 0 {
			left = append(left, apply.Change{
				Ref:    contested[at],
				Action: apply.Skipped,
				Reason: "another controller keeps changing it",
			})
		}

		return at >= 0
	})
	return rendering, left
}

// union returns what is in one of the lists or both, sorted.
func union(a, b []string) []string {
	all := append(slices.Clone(a), b...)
	slices.Sort(all)
	return slices.Compact(all)
}

// remember lets the next passes be free, unless this one left something for the next to do.
func (e *Engine) remember(inst Instance, a Applied, secrets values.Redactor) {
	// The reconcile that repeats the outcome makes no plan, so it does not know the secrets.
	a.Outcome = withoutSecrets(a.Outcome, secrets)
	a.At = inst.Now
	a.Namespace = inst.Owner.Release.Namespace
	available := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionAvailable)
	a.ServedWhileRefused = inst.OldStatus.Serving && available != nil && available.Reason == v2alpha1.ReasonApplyFailed
	for _, ref := range e.Memory.Remember(inst.UID(), a) {
		e.Events.Eventf(inst.Object, nil, corev1.EventTypeWarning, v2alpha1.EventDriftContested, "Apply",
			"another controller keeps changing %s; the operator leaves it alone for five minutes", ref)
	}
}
