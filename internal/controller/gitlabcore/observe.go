package gitlabcore

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// observer gathers the facts on which a reconcile bases its decisions. It has no client that can write,
// so the cluster cannot change as a side effect of observing it.
type observer struct {
	release.Reader
	// data observes the encryption keys and PVCs that GitLab's data depends on.
	data storeddata.Observer
	// reviewer runs the same checks as the admission webhook.
	reviewer *admit.Reviewer
	// dryRun asks the API server whether it would accept a rendered release.
	dryRun func(context.Context, apply.Owner, release.Rendering) (refusal string, err error)
	// preflights caches, for each GitLabCore, the result of trying out the next version.
	preflights *memo.Latest[types.UID, preflight]
	// edits caches, for each GitLabCore, the examination of values that are not applied yet.
	edits *memo.Latest[types.UID, examinedEdit]
	// lastFailureOf returns the last failure of a GitLabCore's preflight or backup Job, or nil.
	lastFailureOf func(types.UID) *decision.Failure
}

func (r *Reconciler) observer() observer {
	dataObserver := r.guard().Observer
	return observer{
		Reader:        dataObserver.Reader,
		data:          dataObserver,
		reviewer:      r.Reviewer,
		dryRun:        r.Engine.DryRun,
		preflights:    &r.preflights,
		edits:         &r.edits,
		lastFailureOf: r.failures.Load,
	}
}

// observation is everything that a reconcile reads before it changes the release.
type observation struct {
	inst instance
	// unresolved stops the reconcile if the resource is suspended, or if no chart version could be
	// chosen. The target is then incomplete.
	unresolved decision.Ending
	// target is the chart version to reach, with the upgrade path to it.
	target target
	// data is the state of the encryption keys and PVCs.
	data storeddata.Observation
	// lastFailure is the last failure of a preflight or backup Job, or nil.
	lastFailure *decision.Failure
}

// observe finds out which chart version is running, which version to apply next, and whether the
// encryption keys and PVCs are intact.
func (ob observer) observe(ctx context.Context, stored release.Instance) observation {
	inst, ending := ob.recoverVersion(ctx, stored)

	var goal target
	if !ending.Stops() {
		goal, ending = ob.resolveRequestedVersion(ctx, inst)
	}

	// The status keeps its previous versions unless findPath replaces them.
	goal.version = stored.OldStatus.TargetVersion
	goal.rejectedVersion = inst.Core.Status.RejectedVersion
	if !ending.Stops() {
		goal, ending = ob.findPath(ctx, inst, goal)
	}

	// A lost Secret or PVC is reported even if something else stops the reconcile.
	data := ob.data.Observe(ctx, inst, goal.inputs)

	return observation{
		inst:        inst,
		unresolved:  ending,
		target:      goal,
		data:        data,
		lastFailure: ob.lastFailureOf(stored.UID()),
	}
}

// state converts the observation into the input of decision.Run.
func (o observation) state() decision.State {
	state := decision.State{
		Core:             o.inst.Core,
		Recovered:        o.inst.Recovered,
		Unresolved:       o.unresolved,
		Data:             o.data.Verdict(),
		RequestedVersion: o.target.requestedVersion(),
		Upgradeable:      o.target.upgradeable,
		Path:             o.target.path,
		Comparison:       o.target.edit.comparison,
	}
	if o.unresolved.Stops() {
		return state
	}

	state.Incomplete = o.target.inputs.Incomplete()
	if state.Upgradeable.Stops() || len(state.Path) > 0 {
		// New values may be meant for a chart that does not run yet.
		state.ValuesChanged = valuesChanged(state.Core, o.target.inputs)
	}

	return state
}

// hop returns the hop that this reconcile works on, or nil if no upgrade is needed. A hop is the upgrade
// from one chart version to the next on the path to the target.
func (o observation) hop() *v2alpha1.UpgradeStatus {
	if o.unresolved.Stops() {
		// The path is unknown, so only a hop that has already begun counts.
		return o.inst.Stored().Status.BegunHop().DeepCopy()
	}
	if len(o.target.path) == 0 {
		return nil
	}

	hop := decision.Hop(&o.inst.Core.Status, o.target.path, o.inst.Now)
	return &hop
}

// valuesChanged reports whether the current values differ from the applied values.
func valuesChanged(core *v2alpha1.GitLabCore, inputs plan.Inputs) bool {
	return decision.ValuesChanged(core, inputs.MergedDigest(), inputs.WrittenDigest())
}
