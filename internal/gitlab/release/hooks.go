package release

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/hookexec"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// hooks runs the hooks unless they ran for this generation, version and values, and deletes those whose run is on record.
func (e *Engine) hooks(ctx context.Context, p *Pass, rendered render.Result) outcome.Outcome {
	p.ranHooks = p.hookToken()
	if err := e.takeOverHooks(ctx, p, rendered.Hooks); err != nil {
		logf.FromContext(ctx).Error(err, "the hooks of an earlier operator are not taken over")
	}
	if p.HooksDone() {
		if err := e.CleanUpHooks(ctx, p.Owner, rendered.Hooks, p.hookToken(), p.Now); err != nil {
			logf.FromContext(ctx).Error(err, "a finished hook stays until the next reconcile")
		}
		return outcome.Continue{}
	}
	uid, token := p.Object.GetUID(), p.hookToken()
	if o := e.Memory.hooksPause(uid, token, p.Now); p.hooksFailed() && o.Stops() {
		return o
	}
	o := e.Hooks(ctx, p.Owner, rendered.Hooks, token, p.hooksFailed(), p.Now)
	if fail, ok := o.(outcome.Fail); ok && fail.Reason == v2alpha1.ReasonHooksFailed {
		e.hookFailed(p, token, fail.Err)
	} else if ok {
		fail.Err = &decision.HookError{Err: fail.Err}
		return fail
	}
	if !o.Stops() {
		e.Memory.hooksDone(uid)
		p.hookRun().Record(&p.NewStatus)
	}
	return o
}

// takeOverHooks continues the run that an earlier operator began, whose token has no values. The hooks get the new token, because only
// the first reconcile can tell that operator's status from ours.
func (e *Engine) takeOverHooks(ctx context.Context, p *Pass, hooks []render.Hook) error {
	old, earlier := &p.OldStatus, p.hookTokenOf("")
	earlierOperator := old.EffectiveValuesDigest != "" && old.WrittenValuesDigest == ""
	sameValues := old.EffectiveValuesDigest == p.NewStatus.EffectiveValuesDigest || len(sourcesOf(p.Object)) == 0
	if !earlierOperator || !sameValues || earlier == p.hookToken() {
		return nil
	}
	c, err := e.ClientFor(p.Owner.Release.Namespace)
	if err != nil {
		return err
	}
	if err := hookexec.TakeOver(ctx, c, e.run(p.Owner, p.hookToken(), false, p.Now), hooks, earlier); err != nil {
		return fmt.Errorf("take over hooks: %w", err)
	}
	return nil
}

// RanHook reports whether a live hook belongs to the run that this reconcile has started or continued.
func (p *Pass) RanHook(hook metav1.Object) bool {
	return p.ranHooks != "" && hook.GetAnnotations()[object.AnnotationHookRun] == p.ranHooks
}
