package release

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/hookexec"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// hookTokenBytes is the number of hash bytes in the token of a hook run.
const hookTokenBytes = 8

// HooksRequest asks to run the pre-install hooks of a rendered chart.
type HooksRequest struct {
	Target    Target
	Rendering Rendering
	// Check is the result of validating the release.
	Check Check
}

// HooksResult is the progress of the hooks. The zero value means that the reconcile ended before them.
type HooksResult struct {
	// Pending holds the objects that cannot be applied until the hooks are done.
	Pending []*unstructured.Unstructured

	// token identifies this run of the hooks. Each hook object carries it in an annotation.
	token string
	// completed is the run to record in the status. It is set only in the reconcile that finishes the run.
	completed *decision.HookRun
}

// finishedHooks are the hooks of a completed run, which stay in the cluster until the status has recorded that run.
type finishedHooks struct {
	run   decision.HookRun
	hooks []render.Hook
}

// Includes reports whether a live hook belongs to the run that this reconcile has started or continued.
func (h HooksResult) Includes(hook metav1.Object) bool {
	return h.token != "" && hook.GetAnnotations()[object.AnnotationHookRun] == h.token
}

// RunHooks runs the chart's pre-install hooks, unless they have run for this generation, chart version
// and values. It never blocks: while a hook is running, the reconcile ends and a later one continues.
func (e *Engine) RunHooks(ctx context.Context, inst Instance, req HooksRequest) (HooksResult, decision.Ending) {
	if nameCheck := e.Memory.checkJobNames(inst, req.Target, req.Rendering); nameCheck.Stops() {
		return HooksResult{}, decision.Planning.End(nameCheck)
	}

	run := inst.hookRun(req.Target.Version(), req.Check.effectiveDigest)
	alreadyDone := run.Done(&inst.OldStatus)
	token := inst.hookToken(run)
	pending := HooksResult{token: token, Pending: req.Rendering.Objects}

	tenant, err := e.ClientFor(inst.Owner.Release.Namespace)
	if err != nil {
		if alreadyDone {
			return HooksResult{token: token}, decision.Ending{} // The apply reports the error.
		}
		return pending, decision.Preparing.Fail(v2alpha1.ReasonApplyFailed, &decision.HookError{Err: err})
	}

	execution := e.newHookExecution(inst, token)
	if legacyToken := inst.legacyHookToken(run); legacyToken != "" {
		if err := hookexec.TakeOver(ctx, tenant, execution, req.Rendering.Hooks, legacyToken); err != nil {
			logf.FromContext(ctx).Error(err, "the hooks of an earlier operator are not taken over")
		}
	}

	// Finished hooks are deleted only after the status has recorded their run. Otherwise, a crash between
	// the two steps would run them again.
	if alreadyDone {
		if err := hookexec.Cleanup(ctx, tenant, execution, req.Rendering.Hooks); err != nil {
			logf.FromContext(ctx).Error(err, "a finished hook stays until the next reconcile")
		}
		return HooksResult{token: token}, decision.Ending{}
	}

	if progress := e.advanceHooks(ctx, tenant, inst, req, execution); progress.Stops() {
		return pending, decision.Preparing.End(progress)
	}

	e.Memory.hooksDone(inst.UID())
	return HooksResult{token: token, completed: &run}, decision.Ending{}
}

// DeleteFinishedHooks does for a release that needs no apply what RunHooks does once a run is recorded.
// It keeps the hooks while a cached status does not have that record, because they would then run again.
func (e *Engine) DeleteFinishedHooks(ctx context.Context, inst Instance, rest Rest) {
	finished := rest.finishedHooks
	if finished == nil || !finished.run.Done(&inst.OldStatus) {
		return
	}

	tenant, err := e.ClientFor(inst.Owner.Release.Namespace)
	if err == nil {
		execution := e.newHookExecution(inst, inst.hookToken(finished.run))
		err = hookexec.Cleanup(ctx, tenant, execution, finished.hooks)
	}
	if err != nil {
		logf.FromContext(ctx).Error(err, "a finished hook stays until the next reconcile")
		return
	}

	e.Memory.update(inst.UID(), func(state *remembered) { state.finishedHooks = nil })
}

// advanceHooks takes the hooks as far as they go without waiting. A failed hook is retried after a back-off.
func (e *Engine) advanceHooks(
	ctx context.Context, tenant client.Client, inst Instance, req HooksRequest, execution hookexec.Run,
) outcome.Outcome {
	execution.Retry = inst.hooksFailed()
	pause := e.Memory.hooksPause(inst.UID(), execution.Token, inst.Now)
	if execution.Retry && pause.Stops() {
		return pause
	}

	progress := hookexec.Step(ctx, tenant, execution, req.Rendering.Hooks)
	failure, failed := progress.(outcome.Fail)
	if !failed {
		return progress
	}
	if failure.Reason == v2alpha1.ReasonHooksFailed {
		e.hookFailed(inst, execution.Token, failure.Err, req.Check.Secrets)
		return failure
	}

	return outcome.Fail{Reason: failure.Reason, Err: &decision.HookError{Err: failure.Err}}
}

func (e *Engine) newHookExecution(inst Instance, token string) hookexec.Run {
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

// HooksDone reports whether the status records the hooks of a chart version as complete, for the
// current generation and the applied values.
func (inst Instance) HooksDone(chartVersion string) bool {
	run := inst.hookRun(chartVersion, inst.OldStatus.EffectiveValuesDigest)
	return run.Done(&inst.OldStatus)
}

// WithoutHookRun returns a copy of the instance whose hooks have to run again.
func (inst Instance) WithoutHookRun() Instance {
	inst.OldStatus.HooksGeneration = 0
	return inst
}

// hookRun identifies a run of the hooks. The values count only for a GitLabCore, where valuesFrom can
// change them without a new generation. The other kinds have no valuesFrom.
func (inst Instance) hookRun(chartVersion, valuesDigest string) decision.HookRun {
	run := decision.HookRun{Generation: inst.Object.GetGeneration(), Version: chartVersion}
	if inst.Owner.Release.Kind == plan.ReleaseKindGitLabCore {
		run.Values = valuesDigest
	}
	return run
}

// hookToken returns the short hash that marks the hook objects of a run.
func (inst Instance) hookToken(run decision.HookRun) string {
	identity := fmt.Appendf(nil, "%s/%d/%s%s", inst.UID(), run.Generation, run.Version, run.Values)
	sum := sha256.Sum256(identity)
	return hex.EncodeToString(sum[:hookTokenBytes])
}

// legacyHookToken returns the token that an older operator gave the same run, or "". That token did not
// cover the values. Its hooks need the new token at once, because only the first reconcile can
// recognize a status that the older operator wrote.
func (inst Instance) legacyHookToken(run decision.HookRun) string {
	isLegacyStatus := inst.OldStatus.EffectiveValuesDigest != "" && inst.OldStatus.WrittenValuesDigest == ""
	sameValues := inst.OldStatus.EffectiveValuesDigest == run.Values || len(sourcesOf(inst.Object)) == 0
	if !isLegacyStatus || !sameValues || run.Values == "" {
		return ""
	}

	runWithoutValues := inst.hookRun(run.Version, "")
	return inst.hookToken(runWithoutValues)
}

// hooksFailed reports whether the last reconcile recorded a failure of this generation's hooks.
func (inst Instance) hooksFailed() bool {
	initialized := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionInitialized)
	return initialized != nil &&
		initialized.Reason == v2alpha1.ReasonHooksFailed &&
		initialized.ObservedGeneration == inst.Object.GetGeneration()
}
