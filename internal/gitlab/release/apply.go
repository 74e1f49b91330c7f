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
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ApplyRequest asks to apply a rendered chart. RunHooks and RecordAttempt must have succeeded first.
type ApplyRequest struct {
	Target    Target
	Rendering Rendering
	Selection Selection
	// AlreadyApplied lists the objects of the release that the caller has applied ahead of the hooks.
	AlreadyApplied apply.ChangeSet
	// Check is the result of validating the release.
	Check Check
	// Hooks is the result of RunHooks.
	Hooks HooksResult
	// Checkpoint is the result of RecordAttempt.
	Checkpoint Checkpoint
}

// changesOwnInputs reports whether a second render and check would come to another result than the request's.
func (req ApplyRequest) changesOwnInputs(inst Instance) bool {
	// A warning about the step from the running chart ends with that step.
	changesChart := inst.OldStatus.Version != "" && inst.OldStatus.Version != req.Target.Version()

	// Rendering again with newly generated Secrets drops the caller's changes, such as Siphon's tables.
	return changesChart || req.Rendering.Fresh || req.Rendering.KeysPending
}

// Selection limits an apply to some of the rendered objects. The zero value applies all of them.
type Selection struct {
	// Pick returns the objects to apply.
	Pick func([]*unstructured.Unstructured) []*unstructured.Unstructured
	// Postponed lists Jobs that Pick leaves out for now. They are not pruned, the Ready condition waits
	// for them, and the next reconcile renders the chart again.
	Postponed []object.Ref
	// NotPruned lists objects that are kept without being applied. Nothing waits for them.
	NotPruned []object.Ref
}

func (s Selection) pick(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	if s.Pick == nil {
		return objects
	}
	return s.Pick(objects)
}

// ApplyResult describes an apply for the status. The zero value means that nothing was applied.
type ApplyResult struct {
	// Version is the chart version. It is set only once the whole release is applied.
	Version string
	// GitLabVersion is the GitLab version that belongs to the applied release.
	GitLabVersion string
	// Rendered holds all objects, selected or not. They differ from the request's objects if the chart
	// was rendered again with newly generated Secrets.
	Rendered []*unstructured.Unstructured
	// LastAppliedDigest identifies the stored copy of the objects. It is nil if the apply ended before
	// it tried to store them.
	LastAppliedDigest *string

	// excluded names the rendered objects that the release may not apply, each with the reason.
	excluded []string
	pruned   pruneResult
	rollout  Rollout
}

// Health returns the health of the applied workloads. The report is empty if they are already known
// to be healthy, or were not checked.
func (a ApplyResult) Health() health.Report { return a.rollout.Report }

// Apply applies a whole release, prunes the objects that are no longer rendered, and checks the workloads.
func (e *Engine) Apply(ctx context.Context, inst Instance, req ApplyRequest) (ApplyResult, decision.Ending) {
	result, applied := e.applyRendering(ctx, inst, req)
	ending := decision.Applying.End(applied.Outcome)
	if ending.Stops() {
		e.rememberApply(inst, applied, req.Check.Secrets)
		return result, ending
	}

	result.Version = req.Target.Version()
	result.GitLabVersion = req.Rendering.AppVersion
	applied.Changes = slices.Concat(req.AlreadyApplied, applied.Changes)
	if len(req.Selection.Postponed) > 0 {
		applied.More = true // A later reconcile has to create the postponed Jobs.
	}

	wanted := e.wantedAfter(inst, req, applied.Changes)
	wanted.keep(applied.neededByKeptPods(), inst.OldStatus.RenderedKinds)
	pruneRequest := PruneRequest{Target: req.Target, Keep: wanted.objects, Checkpoint: req.Checkpoint}
	result.pruned = e.prune(ctx, inst, pruneRequest, wanted.kinds)
	if !result.pruned.isComplete() {
		applied.PendingPrune = &wanted
	}
	if result.pruned.deletedAutoscaler {
		applied.More = true
	}

	e.rememberApply(inst, applied, req.Check.Secrets)

	workloads := slices.Concat(Workloads(applied.Changes), req.Selection.Postponed)
	result.rollout, ending = e.finishApply(ctx, inst, workloads)
	return result, ending
}

// ApplyPart applies one step of an upgrade. It prunes nothing, and the version does not count as applied.
func (e *Engine) ApplyPart(ctx context.Context, inst Instance, req ApplyRequest) (ApplyResult, decision.Ending) {
	result, applied := e.applyRendering(ctx, inst, req)
	applied.Changes = slices.Concat(req.AlreadyApplied, applied.Changes)
	e.rememberApply(inst, applied, req.Check.Secrets)

	return result, decision.Upgrading.End(applied.Outcome)
}

// applyRendering applies the Secrets that the chart generates, and then the selected objects. The
// ApplyResult is meant for the status, and the Applied for the engine's Memory.
func (e *Engine) applyRendering(ctx context.Context, inst Instance, req ApplyRequest) (ApplyResult, Applied) {
	rendering, generated := e.generateSecrets(ctx, inst.Owner, req.Rendering)
	if generated.Stops() {
		return ApplyResult{}, Applied{Digest: req.Target.digest, Outcome: generated}
	}

	result := ApplyResult{Rendered: rendering.Objects}
	rendering.CompletedJobs = completedAmong(inst.OldStatus.CompletedJobs, rendering.Objects)
	rendering.Objects = req.Selection.pick(rendering.Objects)

	// An upgrade creates its migrations Job later, but that Job needs its ConfigMaps from this apply.
	checked := rendering.Objects
	if migrations := upgrade.Split(result.Rendered).Migrations; migrations != nil {
		checked = append(slices.Clip(checked), migrations)
	}

	// Without the check, the workloads and ConfigMaps are not applied, so the previous copy still describes them.
	mounts := e.checkMounts(ctx, inst, checked, nil)
	isCopyMissing := false
	if mounts.err == nil {
		recordDigest := e.saveLastApplied(ctx, inst, rendering, lastApplied{
			Version:               req.Target.Version(),
			Checked:               &req.Check.checked,
			Written:               req.Target.Inputs.Written(),
			KeptConfigMaps:        mounts.keptConfigMaps,
			ConfigMapsBeforePause: mounts.configMapsBeforePause,
			Generators:            req.Rendering.Generators,
		})
		result.LastAppliedDigest = &recordDigest
		isCopyMissing = recordDigest == "" && inst.keepsLastApplied()
	}

	takesOverFromHelm := e.Reader().takesOverFromHelm(ctx, inst)
	applied := e.applyUncontested(ctx, inst, rendering, mounts, req.Target.digest)
	if run := req.Hooks.completed; run != nil {
		applied.finishedHooks = &finishedHooks{run: *run, hooks: req.Rendering.Hooks}

		// Only the first apply of a change is repeated. A cause that remains would otherwise repeat it for ever.
		applied.More = isCopyMissing || req.changesOwnInputs(inst)
	}

	// Even an apply that fails for one object has taken over the others.
	hasAppliedAny := slices.ContainsFunc(applied.Changes, func(change apply.Change) bool { return change.Live != nil })
	if takesOverFromHelm && hasAppliedAny {
		if err := e.hideHelmRecord(ctx, inst.Owner.Release); err != nil {
			logf.FromContext(ctx).Error(err, "Helm keeps its record of the release")
			applied.More = true
		}
	}

	result.excluded = excluded(applied.Changes)
	e.Memory.rememberNameVisibility(inst, req.Target, req.Target.Part == "" && !applied.Outcome.Stops())

	drifted := e.Memory.Drifted(inst.UID(), applied.Digest, applied.Changes)
	e.logChanges(ctx, inst, req.Target.Version(), applied.Changes, drifted)
	e.Memory.collectChange(inst, req, applied.Changes, drifted)

	return result, applied
}

// applyUncontested applies a rendering without its contested objects. An object is contested when
// another controller keeps changing it, and the operator then leaves it alone for a while.
func (e *Engine) applyUncontested(
	ctx context.Context, inst Instance, rendering Rendering, mounts mountCheck, digest string,
) Applied {
	rendering.Objects = withKeptConfigMaps(inst, rendering.Objects, mounts.keptConfigMaps)

	contested := e.Memory.Contested(inst.UID(), digest, inst.Now)
	rendering, skipped := skipContested(inst, rendering, contested)
	rendering.revertsUndo = e.rolloutUndoFilter(inst, digest)

	applied := e.applyStartable(ctx, inst, rendering, mounts)
	applied.Digest = digest
	applied.Changes = slices.Concat(skipped, applied.Changes)

	return applied
}

// skipContested removes the contested objects from a rendering, and returns them as skipped changes.
func skipContested(inst Instance, rendering Rendering, contested []object.Ref) (Rendering, apply.ChangeSet) {
	var skipped apply.ChangeSet
	uncontested := make([]*unstructured.Unstructured, 0, len(rendering.Objects))
	for _, obj := range rendering.Objects {
		// An object without a namespace is either cluster-scoped or in the namespace of the release.
		i := slices.IndexFunc(contested, func(ref object.Ref) bool {
			return ref.Same(object.RefOf(obj)) || ref.Same(inst.namespacedRef(obj))
		})
		if i < 0 {
			uncontested = append(uncontested, obj)
			continue
		}

		skipped = append(skipped, apply.Change{
			Ref:    contested[i],
			Action: apply.Skipped,
			Reason: "another controller keeps changing it",
		})
	}

	rendering.Objects = uncontested
	return rendering, skipped
}

// rolloutUndoFilter selects the workloads that lose the settings which "kubectl rollout undo" brought back.
// That replaces pods, which merely starting the operator must never do. So unless the user has edited the
// spec or requested a reconcile, it selects only workloads that changed after this process applied them.
func (e *Engine) rolloutUndoFilter(inst Instance, digest string) func(*unstructured.Unstructured) bool {
	correctsDrift := digest == driftCorrectionDigest(inst)
	appliesEdit := !correctsDrift && inst.OldStatus.HooksGeneration != inst.Object.GetGeneration()
	selectAll := inst.Requested() || appliesEdit
	fingerprints := e.Memory.recall(inst.UID()).prints

	return func(live *unstructured.Unstructured) bool {
		if selectAll {
			return true
		}
		fingerprint, known := fingerprints[object.RefOf(live)]
		return known && fingerprint != object.Fingerprint(live)
	}
}

// finishApply is the last step for a fully applied release. It protects the PVCs from Argo CD, checks
// the workloads, and stops the sidecars of succeeded Jobs. Unless the resource is suspended, Ready can
// only become True in a reconcile that gets here.
func (e *Engine) finishApply(ctx context.Context, inst Instance, workloads []object.Ref) (Rollout, decision.Ending) {
	if err := e.protectClaims(ctx, inst); err != nil {
		logf.FromContext(ctx).Error(err, "a claim stays unprotected until the next reconcile")
	}

	query := HealthQuery{Expected: workloads, CompletedJobs: inst.OldStatus.CompletedJobs}
	if inst.Workloads != nil {
		query.Expected = inst.Workloads
	}

	rollout := e.Reader().CheckWorkloads(ctx, inst, query)
	e.PatchJobs(ctx, StopPatches(rollout.Report))
	rollout.contested = e.Reader().ContestedDrift(ctx, inst)

	return rollout, decision.CheckingWorkloads.End(rollout.Available)
}

// rememberApply stores an apply in Memory, so that later reconciles with the same inputs can skip it.
// It sends an event for each object that has just become contested.
func (e *Engine) rememberApply(inst Instance, applied Applied, secrets values.Redactor) {
	// A later reconcile may repeat this outcome without rendering, and would not know which values to mask.
	applied.Outcome = withoutSecrets(applied.Outcome, secrets)
	applied.At = inst.Now
	applied.Namespace = inst.Owner.Release.Namespace

	available := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionAvailable)
	previousApplyFailed := available != nil && available.Reason == v2alpha1.ReasonApplyFailed
	applied.ServedWhileRefused = inst.OldStatus.Serving && previousApplyFailed

	e.Memory.rememberLiveObjects(inst, applied.Changes)

	newlyContested := e.Memory.Remember(inst.UID(), applied)
	for _, ref := range newlyContested {
		e.Events.Eventf(inst.Object, nil, corev1.EventTypeWarning, v2alpha1.EventDriftContested, "Apply",
			"another controller keeps changing %s; the operator leaves it alone for five minutes", ref)
	}
}

// excluded names the objects that a release may not apply, each with the reason.
func excluded(changes apply.ChangeSet) []string {
	exclusions := changes.Of(apply.Excluded)
	messages := make([]string, 0, len(exclusions))
	for _, change := range exclusions {
		messages = append(messages, change.Ref.String()+": "+change.Reason)
	}
	return messages
}
