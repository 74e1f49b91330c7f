package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Wanted is the part of a release that a prune keeps.
type Wanted struct {
	objects []object.Ref
	kinds   []string
}

// PruneRequest says which objects of a release stay.
type PruneRequest struct {
	Target Target
	Keep   []object.Ref
	// Checkpoint adds the kinds that this reconcile has recorded.
	Checkpoint Checkpoint
}

// pruneResult is zero if no prune ran.
type pruneResult struct {
	ran bool
	// kinds are those that the release may still own.
	kinds []string
	// undeleted has a sentence for the objects that are known to remain, and unlisted names the
	// kinds that could not be searched.
	undeleted, unlisted []string
}

func (p pruneResult) complete() bool { return len(p.undeleted) == 0 && len(p.unlisted) == 0 }

// wantedAfter returns the objects and kinds that an applied release consists of.
func (e *Engine) wantedAfter(inst Instance, req ApplyRequest, changes apply.ChangeSet) Wanted {
	wanted := Wanted{
		objects: slices.Concat(changes.Refs(), req.Selection.Postponed, req.Selection.NotPruned),
		kinds:   e.Kinds(inst.Owner.Release, req.Rendering.Result),
	}
	for _, h := range req.Rendering.Hooks {
		ref := object.RefOf(h.Object)
		ref.Namespace = cmp.Or(ref.Namespace, inst.Object.GetNamespace())
		wanted.objects = append(wanted.objects, ref)
	}

	for _, c := range changes {
		if c.Action != apply.Skipped && c.Action != apply.Excluded {
			wanted.kinds = append(wanted.kinds, object.KindKey(c.Ref.GVK))
		}
	}

	return wanted
}

// prune deletes the objects that the release no longer renders. The condition Ready names those that remain.
func (e *Engine) prune(ctx context.Context, inst Instance, req PruneRequest, wantedKinds []string) pruneResult {
	result, postponed := e.pruneKinds(ctx, inst, req, req.Checkpoint.Over(inst.OldStatus).RenderedKinds)
	if err := Failures(result.Changes); err != nil {
		logf.FromContext(ctx).Error(err, "prune incomplete, retrying later")
	}

	out := pruneResult{ran: true, kinds: union(wantedKinds, result.Remaining)}
	if postponed != "" {
		out.undeleted = []string{postponed}
	}

	for _, c := range result.Changes.Failed() {
		if c.Ref.Name == "" {
			out.unlisted = append(out.unlisted, cmp.Or(c.Ref.GVK.Kind, "any kind"))
		} else {
			out.undeleted = append(out.undeleted, c.Err.Error())
		}
	}

	return out
}

// PruneWorkloads deletes the workloads of a release that are not kept. An upgrade does not leave
// them to its final prune, since they would run old code on a migrated database.
func (e *Engine) PruneWorkloads(ctx context.Context, inst Instance, req PruneRequest) outcome.Outcome {
	kinds := slices.DeleteFunc(slices.Clone(req.Checkpoint.Over(inst.OldStatus).RenderedKinds), func(kind string) bool {
		return !strings.HasPrefix(kind, "apps/") && !strings.HasSuffix(kind, "/CronJob")
	})
	result, postponed := e.pruneKinds(ctx, inst, req, kinds)
	if postponed != "" {
		return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, After: reconciler.Interval, Message: postponed}
	}
	if err := Failures(result.Changes); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	return outcome.Continue{}
}

// pruneKinds deletes nothing by a render that may lack objects. Postponed then names the objects
// that it would have deleted.
func (e *Engine) pruneKinds(
	ctx context.Context,
	inst Instance,
	req PruneRequest,
	kinds []string,
) (result apply.PruneResult, postponed string) {
	engine, err := e.applier(inst.Owner)
	if err != nil {
		return apply.PruneResult{Changes: failure(err), Remaining: kinds}, ""
	}
	if !req.Target.Inputs.RenderMayLackObjects() {
		result = engine.Prune(ctx, inst.Owner, req.Keep, kinds)
		e.logPruned(ctx, inst, req.Target.Version(), result.Changes)
		return result, ""
	}

	result = engine.DryPrune(ctx, inst.Owner, req.Keep, kinds)
	result.Remaining = kinds
	if left := result.Changes.Of(apply.Deleted); len(left) > 0 {
		api := cmp.Or(strings.Join(req.Target.Inputs.Capabilities.Unanswered, ", "), "a part of the cluster's API")
		postponed = fmt.Sprintf(
			"nothing is pruned while %s does not answer; fix that API, or delete %s",
			api,
			named(left),
		)
	}

	return result, postponed
}
