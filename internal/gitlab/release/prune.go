package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Wanted is the part of a release that a prune keeps.
type Wanted struct {
	objects []object.Ref
	kinds   []string
}

// leftovers describe a prune that did not get through.
type leftovers struct {
	// undeleted has a sentence for the objects that are known to remain, and unlisted names the kinds that could not be searched.
	undeleted, unlisted []string
}

// wantedAfter returns the objects and kinds that an applied release consists of.
func (e *Engine) wantedAfter(p *Pass, rendered render.Result, changes apply.ChangeSet) Wanted {
	wanted := Wanted{objects: slices.Concat(changes.Refs(), p.Keep, p.Retain), kinds: e.Kinds(p.Owner.Release, rendered)}
	for _, h := range rendered.Hooks {
		ref := object.RefOf(h.Object)
		ref.Namespace = cmp.Or(ref.Namespace, p.Object.GetNamespace())
		wanted.objects = append(wanted.objects, ref)
	}
	for _, c := range changes {
		if c.Action != apply.Skipped && c.Action != apply.Excluded {
			wanted.kinds = append(wanted.kinds, object.KindKey(c.Ref.GVK))
		}
	}
	return wanted
}

// prune deletes the objects that the release no longer renders, and reports whether it got through. The condition Ready names the rest.
func (e *Engine) prune(ctx context.Context, p *Pass, wanted Wanted) bool {
	result, postponed := e.pruneKinds(ctx, p, slices.Concat(wanted.objects, p.Retain), p.NewStatus.RenderedKinds)
	if err := Failures(result.Changes); err != nil {
		logf.FromContext(ctx).Error(err, "prune incomplete, retrying later")
	}
	p.leftovers = leftovers{}
	if postponed != "" {
		p.leftovers.undeleted = []string{postponed}
	}
	for _, c := range result.Changes.Failed() {
		if c.Ref.Name == "" {
			p.leftovers.unlisted = append(p.leftovers.unlisted, cmp.Or(c.Ref.GVK.Kind, "any kind"))
		} else {
			p.leftovers.undeleted = append(p.leftovers.undeleted, c.Err.Error())
		}
	}
	p.NewStatus.RenderedKinds = union(wanted.kinds, result.Remaining)
	return len(p.leftovers.undeleted) == 0 && len(p.leftovers.unlisted) == 0
}

// PruneWorkloads deletes the workloads of a release that are not in keep. An upgrade does not leave them to its final prune,
// since they would run old code on a migrated database.
func (e *Engine) PruneWorkloads(ctx context.Context, p *Pass, keep []object.Ref) outcome.Outcome {
	kinds := slices.DeleteFunc(slices.Clone(p.NewStatus.RenderedKinds), func(kind string) bool {
		return !strings.HasPrefix(kind, "apps/") && !strings.HasSuffix(kind, "/CronJob")
	})
	result, postponed := e.pruneKinds(ctx, p, keep, kinds)
	if postponed != "" {
		return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, After: reconciler.Interval, Message: postponed}
	}
	if err := Failures(result.Changes); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	return outcome.Continue{}
}

// pruneKinds deletes nothing by a render that may lack objects. Postponed then names the objects that it would have deleted.
func (e *Engine) pruneKinds(ctx context.Context, p *Pass, keep []object.Ref, kinds []string) (result apply.PruneResult, postponed string) {
	engine, err := e.applier(p.Owner)
	if err != nil {
		return apply.PruneResult{Changes: failure(err), Remaining: kinds}, ""
	}
	if !p.inputs.RenderMayLackObjects() {
		result = engine.Prune(ctx, p.Owner, keep, kinds)
		e.logPruned(ctx, p, result.Changes)
		return result, ""
	}
	result = engine.DryPrune(ctx, p.Owner, keep, kinds)
	result.Remaining = kinds
	if left := result.Changes.Of(apply.Deleted); len(left) > 0 {
		api := cmp.Or(strings.Join(p.inputs.Capabilities.Unanswered, ", "), "a part of the cluster's API")
		postponed = fmt.Sprintf("nothing is pruned while %s does not answer; fix that API, or delete %s", api, named(left))
	}
	return result, postponed
}

// pruned notes that the prune of the last full reconcile has got through.
func (m *Memory) pruned(owner types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		known.pendingPrune = nil
	}
}
