package release

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render/hookexec"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// HooksRequest is a rendering whose pre-install hooks have to be done.
type HooksRequest struct {
	Target    Target
	Rendering Rendering
	// Check is the verdict on the plan.
	Check Check
}

// HooksResult says how far the hooks are. The zero value says that the reconcile did not come to them.
type HooksResult struct {
	// Pending are the objects that wait for the hooks.
	Pending []*unstructured.Unstructured

	// token marks the hooks of this run.
	token string
	// completed is the run, if it has ended in this reconcile.
	completed *decision.HookRun
}

// Includes reports whether a live hook belongs to the run that this reconcile has started or continued.
func (h HooksResult) Includes(hook metav1.Object) bool {
	return h.token != "" && hook.GetAnnotations()[object.AnnotationHookRun] == h.token
}

// RunHooks takes the hooks as far as they go without waiting, unless they ran for this generation,
// version and values. It deletes finished hooks only once the status has their run, so that a crash
// in between never runs them again.
func (e *Engine) RunHooks(ctx context.Context, inst Instance, req HooksRequest) (HooksResult, decision.Ending) {
	run := inst.hookRun(req.Target.Version(), req.Check.effectiveDigest)
	token := inst.hookToken(run)
	waiting := HooksResult{token: token, Pending: req.Rendering.Objects}
	if o := e.Memory.checkJobNames(inst, req.Target, req.Rendering); o.Stops() {
		return HooksResult{}, decision.Planning.End(o)
	}

	c, err := e.ClientFor(inst.Owner.Release.Namespace)
	if err != nil && run.Done(&inst.OldStatus) {
		return HooksResult{token: token}, decision.Ending{} // The apply reports the error.
	}
	if err != nil {
		return waiting, decision.Preparing.Fail(v2alpha1.ReasonApplyFailed, &decision.HookError{Err: err})
	}

	execution := e.hookExecution(inst, token)
	if earlier := inst.earlierHookToken(run); earlier != "" {
		if err := hookexec.TakeOver(ctx, c, execution, req.Rendering.Hooks, earlier); err != nil {
			logf.FromContext(ctx).Error(err, "the hooks of an earlier operator are not taken over")
		}
	}
	if run.Done(&inst.OldStatus) {
		if err := hookexec.Cleanup(ctx, c, execution, req.Rendering.Hooks); err != nil {
			logf.FromContext(ctx).Error(err, "a finished hook stays until the next reconcile")
		}
		return HooksResult{token: token}, decision.Ending{}
	}

	execution.Retry = inst.hooksFailed()
	if pause := e.Memory.hooksPause(inst.UID(), token, inst.Now); execution.Retry && pause.Stops() {
		return waiting, decision.Preparing.End(pause)
	}

	o := hookexec.Step(ctx, c, execution, req.Rendering.Hooks)
	switch failure, fails := o.(outcome.Fail); {
	case !o.Stops():
		e.Memory.hooksDone(inst.UID())
		return HooksResult{token: token, completed: &run}, decision.Ending{}
	case failure.Reason == v2alpha1.ReasonHooksFailed:
		e.hookFailed(inst, token, failure.Err, req.Check.Secrets)
	case fails:
		return waiting, decision.Preparing.Fail(failure.Reason, &decision.HookError{Err: failure.Err})
	}

	return waiting, decision.Preparing.End(o)
}

func (e *Engine) hookExecution(inst Instance, token string) hookexec.Run {
	return hookexec.Run{
		Release:   inst.Owner.Release,
		Owner:     *metav1.NewControllerRef(inst.Object, inst.Owner.GVK),
		AdoptHelm: inst.Owner.AdoptHelm && inst.Owner.AdoptChart == "",
		Manager:   e.Manager,
		Event:     "pre-install",
		Token:     token,
		Now:       inst.Now,
		Cause: func(ctx context.Context, live *unstructured.Unstructured) string {
			return Cause(ctx, e.Client, live)
		},
		Reasons: hookexec.Reasons{
			Running:   v2alpha1.ReasonHooksRunning,
			Blocked:   v2alpha1.ReasonHooksBlocked,
			Failed:    v2alpha1.ReasonHooksFailed,
			Unapplied: v2alpha1.ReasonApplyFailed,
		},
	}
}

// earlierHookToken returns the token without values that an earlier operator gave this run, or
// nothing. Its hooks need the new token, because only the first reconcile can tell that operator's
// status from ours.
func (inst Instance) earlierHookToken(run decision.HookRun) string {
	earlierOperator := inst.OldStatus.EffectiveValuesDigest != "" && inst.OldStatus.WrittenValuesDigest == ""
	sameValues := inst.OldStatus.EffectiveValuesDigest == run.Values || len(sourcesOf(inst.Object)) == 0
	if !earlierOperator || !sameValues || run.Values == "" {
		return ""
	}
	return inst.hookToken(inst.hookRun(run.Version, ""))
}

// HooksDone reports whether the status has the hooks of a chart version as complete, for this
// generation and the applied values.
func (inst Instance) HooksDone(version string) bool {
	return inst.hookRun(version, inst.OldStatus.EffectiveValuesDigest).Done(&inst.OldStatus)
}

// WithoutHookRun returns an instance whose hooks have to run again.
func (inst Instance) WithoutHookRun() Instance {
	inst.OldStatus.HooksGeneration = 0
	return inst
}

// hookRun has the values only for a GitLabCore: an add-on has no valuesFrom.
func (inst Instance) hookRun(version, valuesDigest string) decision.HookRun {
	run := decision.HookRun{Generation: inst.Object.GetGeneration(), Version: version}
	if inst.Owner.Release.Kind == plan.ReleaseKindGitLabCore {
		run.Values = valuesDigest
	}
	return run
}

func (inst Instance) hookToken(run decision.HookRun) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%d/%s%s", inst.UID(), run.Generation, run.Version, run.Values))
	return hex.EncodeToString(sum[:8])
}

// hooksFailed reports whether the last reconcile recorded a failure of this generation's hooks.
func (inst Instance) hooksFailed() bool {
	c := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionInitialized)
	return c != nil && c.Reason == v2alpha1.ReasonHooksFailed && c.ObservedGeneration == inst.Object.GetGeneration()
}
