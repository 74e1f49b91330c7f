package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// PruneRequest asks to delete the objects that a release no longer renders.
type PruneRequest struct {
	Target Target
	// Keep lists the objects that must not be deleted.
	Keep []object.Ref
	// Checkpoint supplies the kinds that this reconcile has added to the status.
	Checkpoint Checkpoint
}

// pruneResult describes a prune for the status.
type pruneResult struct {
	// ran is false if the reconcile did not prune.
	ran bool
	// deletedObjects is true if the prune deleted any object.
	deletedObjects bool
	// deletedAutoscaler is true if it deleted an autoscaler. Only the next apply can set the replicas of its workload.
	deletedAutoscaler bool
	// kinds lists the kinds of objects that the release may still own.
	kinds []string
	// undeleted holds messages about the objects that remain. The Ready condition reports them.
	undeleted []string
	// unlistedKinds names the kinds whose objects could not be listed.
	unlistedKinds []string
}

func (p pruneResult) isComplete() bool { return len(p.undeleted) == 0 && len(p.unlistedKinds) == 0 }

// prune deletes the objects that a release no longer renders, among all kinds in its status. The
// wantedKinds stay in the status, as does any other kind of which objects may remain.
func (e *Engine) prune(ctx context.Context, inst Instance, req PruneRequest, wantedKinds []string) pruneResult {
	recordedKinds := req.Checkpoint.Overlay(inst.OldStatus).RenderedKinds
	pruned, postponedMessage := e.pruneKinds(ctx, inst, req, recordedKinds)
	if err := Failures(pruned.Changes); err != nil {
		logf.FromContext(ctx).Error(err, "prune incomplete, retrying later")
	}

	result := pruneResult{ran: true, kinds: sortedUnion(wantedKinds, pruned.Remaining)}
	if postponedMessage != "" {
		result.undeleted = []string{postponedMessage}
	} else {
		deleted := pruned.Changes.Of(apply.Deleted)
		result.deletedObjects = len(deleted) > 0
		result.deletedAutoscaler = slices.ContainsFunc(deleted, isOfAutoscaler)
	}

	for _, change := range pruned.Changes.Failed() {
		listFailed := change.Ref.Name == ""
		if listFailed {
			result.unlistedKinds = append(result.unlistedKinds, cmp.Or(change.Ref.GVK.Kind, "any kind"))
		} else {
			result.undeleted = append(result.undeleted, change.Err.Error())
		}
	}

	return result
}

func isOfAutoscaler(change apply.Change) bool {
	return slices.ContainsFunc(object.AutoscalerKinds(), func(kind schema.GroupVersionKind) bool {
		return kind.GroupKind() == change.Ref.GVK.GroupKind()
	})
}

// PruneWorkloads prunes only workloads and CronJobs. An upgrade cannot leave them to its final prune,
// because they would run old code on a migrated database.
func (e *Engine) PruneWorkloads(ctx context.Context, inst Instance, req PruneRequest) outcome.Outcome {
	var workloadKinds []string
	for _, kind := range req.Checkpoint.Overlay(inst.OldStatus).RenderedKinds {
		if strings.HasPrefix(kind, "apps/") || strings.HasSuffix(kind, "/CronJob") {
			workloadKinds = append(workloadKinds, kind)
		}
	}

	pruned, postponedMessage := e.pruneKinds(ctx, inst, req, workloadKinds)
	if postponedMessage != "" {
		return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: postponedMessage, After: reconciler.Interval}
	}
	if err := Failures(pruned.Changes); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}

	return outcome.Continue{}
}

// pruneKinds prunes the objects of the given kinds.
//
// While an API does not answer discovery, the chart may leave out objects that are still wanted.
// Nothing is deleted then, and postponedMessage names the objects that would have been.
func (e *Engine) pruneKinds(
	ctx context.Context, inst Instance, req PruneRequest, kinds []string,
) (result apply.PruneResult, postponedMessage string) {
	applier, err := e.applier(inst.Owner)
	if err != nil {
		return apply.PruneResult{Changes: failure(err), Remaining: kinds}, ""
	}

	if !req.Target.Inputs.RenderMayLackObjects() {
		result = applier.Prune(ctx, inst.Owner, req.Keep, kinds)
		e.logPruned(ctx, inst, req.Target.Version(), result.Changes)
		return result, ""
	}

	result = applier.DryPrune(ctx, inst.Owner, req.Keep, kinds)
	result.Remaining = kinds
	candidates := result.Changes.Of(apply.Deleted)
	if len(candidates) == 0 {
		return result, ""
	}

	apis := strings.Join(req.Target.Inputs.Capabilities.Unanswered, ", ")
	if apis == "" {
		apis = "a part of the cluster's API"
	}
	return result, fmt.Sprintf("nothing is pruned while %s does not answer; fix that API, or delete %s",
		apis, named(candidates))
}

// Wanted lists the objects that a prune keeps, and their kinds.
type Wanted struct {
	objects []object.Ref
	kinds   []string
}

// wantedAfter returns everything that belongs to a release after an apply: the objects of the apply,
// the objects that the selection protects, and the hooks.
func (e *Engine) wantedAfter(inst Instance, req ApplyRequest, changes apply.ChangeSet) Wanted {
	wanted := Wanted{
		objects: slices.Concat(changes.Refs(), req.Selection.Postponed, req.Selection.NotPruned),
		kinds:   e.Kinds(inst.Owner.Release, req.Rendering.Result),
	}

	for _, hook := range req.Rendering.Hooks {
		ref := object.RefOf(hook.Object)
		if ref.Namespace == "" {
			ref.Namespace = inst.Object.GetNamespace()
		}
		wanted.objects = append(wanted.objects, ref)
	}

	for _, change := range changes {
		if change.Action != apply.Skipped && change.Action != apply.Excluded {
			wanted.kinds = append(wanted.kinds, object.KindKey(change.Ref.GVK))
		}
	}

	return wanted
}

// keep protects objects that may no longer be rendered. Their kinds stay in the status, so that a later
// prune finds them. An object whose kind is not recorded needs no protection.
func (w *Wanted) keep(objects []object.Ref, recordedKinds []string) {
	for _, ref := range objects {
		kind := object.KindKey(ref.GVK)
		if slices.Contains(recordedKinds, kind) {
			w.objects = append(w.objects, ref)
			w.kinds = append(w.kinds, kind)
		}
	}
}
