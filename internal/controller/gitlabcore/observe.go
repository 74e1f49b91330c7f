package gitlabcore

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// observer reads the cluster. It has no client that can write.
type observer struct {
	release.Reader
	data       storeddata.Observer
	reviewer   *admit.Reviewer
	dryRun     func(context.Context, apply.Owner, release.Rendering) (refusal string, err error)
	preflights *memo.Latest[types.UID, preflight]
	failureOf  func(types.UID) *decision.Failure
}

func (r *Reconciler) observer() observer {
	data := r.guard().Observer
	return observer{
		Reader:     data.Reader,
		data:       data,
		reviewer:   r.Reviewer,
		dryRun:     r.Engine.DryRun,
		preflights: &r.preflights,
		failureOf:  r.failures.Load,
	}
}

// observation is everything that a reconcile reads before it changes anything.
type observation struct {
	inst instance
	// unresolved stops if the resource is suspended, or there is no version to work on.
	unresolved decision.Ending
	target     target
	data       storeddata.Observation
	// lastFailure is the last finding of a preflight or backup Job, or nil.
	lastFailure *decision.Failure
}

// target is the version to go to, and the way there.
type target struct {
	// requested are the inputs of the version that the spec selects, and upgradeable says whether
	// the instance can go there. Each is nil if it is not known.
	requested   *plan.Inputs
	upgradeable outcome.Outcome
	// version is the requested one, or the running one if that cannot be deployed. Rejected is the
	// version that the preflight refused.
	version, rejected string
	// path are the chart versions up to it, and inputs those of the chart that the reconcile works on.
	path   []string
	inputs plan.Inputs
	// triedSecrets are the secrets of the plans of the preflight, or nil.
	triedSecrets *values.Redactor
	jobPatches   []release.JobPatch
}

func (t target) asked() string {
	if t.requested == nil {
		return ""
	}
	return t.requested.Target
}

// observe finds the version that ran, the version to work on, and the keys and claims.
func (ob observer) observe(ctx context.Context, stored release.Instance) observation {
	out := observation{lastFailure: ob.failureOf(stored.UID())}
	out.inst, out.unresolved = ob.recoverVersion(ctx, stored)
	if !out.unresolved.Stops() {
		out.target, out.unresolved = ob.readRequested(ctx, out.inst)
	}
	out.target.version = stored.OldStatus.TargetVersion
	out.target.rejected = out.inst.Core.Status.RejectedVersion
	if !out.unresolved.Stops() {
		out.target, out.unresolved = ob.findPath(ctx, out.inst, out.target)
	}
	// A lost Secret or claim is reported whatever else stops the reconcile.
	out.data = ob.data.Observe(ctx, out.inst, out.target.inputs)
	return out
}

// state is the input of the decisions.
func (o observation) state() decision.State {
	s := decision.State{
		Core:        o.inst.Core,
		Recovered:   o.inst.Recovered,
		Unresolved:  o.unresolved,
		Data:        o.data.Verdict(),
		Asked:       o.target.asked(),
		Upgradeable: o.target.upgradeable,
		Path:        o.target.path,
	}
	if !o.unresolved.Stops() {
		s.Incomplete = o.target.inputs.Incomplete()
		s.ValuesChanged = s.Upgradeable.Stops() && valuesChanged(s.Core, o.target.inputs)
	}

	return s
}

// hop is the part of an upgrade that the reconcile is about, nil if the target is applied.
func (o observation) hop() *v2alpha1.UpgradeStatus {
	switch {
	case o.unresolved.Stops():
		return o.inst.Stored().Status.BegunHop().DeepCopy()
	case len(o.target.path) == 0:
		return nil
	}
	return new(decision.Hop(&o.inst.Core.Status, o.target.path, o.inst.Now))
}

// readRequested gathers the inputs of the requested version, and finds out whether the instance can go there.
func (ob observer) readRequested(ctx context.Context, inst instance) (target, decision.Ending) {
	in, err := plan.Gather(ctx, ob.reviewer.Facts, plan.OfGitLabCore(inst.Core), ob.reviewer.Settings)
	if err != nil {
		return target{}, decision.ReadFailed(err)
	}

	t := target{requested: &in, inputs: in, upgradeable: ob.checkVersion(in)}
	// Without all values no chart can be checked, and the reconcile stops at missingInput.
	if len(in.Path) > 0 && !t.upgradeable.Stops() && !in.Incomplete() {
		history, err := plan.ReadHistory(ctx, ob.reviewer.Facts, inst.Core)
		if err != nil {
			return target{requested: &in, inputs: in}, decision.ReadFailed(err)
		}
		t.upgradeable = admit.Refusal(in.GitLabVersionFaults(history.Migrated))
		if !t.upgradeable.Stops() {
			t.triedSecrets, t.upgradeable = ob.preflight(ctx, inst, in)
		}
		if _, waits := t.upgradeable.(outcome.Wait); waits && inst.Core.Status.Upgrade != nil {
			return t, decision.Gathering.End(t.upgradeable) // Between two hops the upgrade keeps its target.
		}
	}
	if !inst.Recovered || !t.upgradeable.Stops() || staysReady(inst.Core, t.upgradeable, decision.Action{}) {
		return t, decision.Ending{}
	}

	starts, err := ob.startsRecorded(ctx, inst, in.Target)
	if err != nil {
		return t, decision.ReadFailed(err)
	}
	if starts {
		return t, decision.Ending{}
	}

	return t, decision.Planning.End(t.upgradeable)
}

// findPath adds the version to go to and the charts on the way. A running instance stays at its
// version if it cannot go to the requested one.
func (ob observer) findPath(ctx context.Context, inst instance, t target) (target, decision.Ending) {
	in := t.inputs
	t.inputs = plan.Inputs{}
	var err error
	if t.upgradeable.Stops() && inst.Core.Status.RanVersion() != "" {
		if in, err = in.At(ob.reviewer.Facts, keptVersion(inst.Core, in)); err != nil {
			return t, decision.Gathering.Fail(v2alpha1.ReasonChartUnavailable, err)
		}
	}

	t.rejected = ""
	if isRejection(t.upgradeable) {
		t.rejected = t.asked()
	}
	if in.Path, t.jobPatches, err = ob.finishHopFirst(ctx, inst, in); err != nil {
		return t, decision.ReadFailed(err)
	}

	t.version = in.Target
	t.inputs = in
	for _, hop := range in.Path {
		t.path = append(t.path, hop.Version)
	}

	if len(in.Path) > 0 {
		t.inputs = in.AtHop(in.Path[0])
	}

	return t, decision.Ending{}
}

// finishHopFirst returns a path on which the hop that has begun comes before a later patch, unless
// that may take its place.
func (ob observer) finishHopFirst(
	ctx context.Context,
	inst instance,
	in plan.Inputs,
) ([]plan.Hop, []release.JobPatch, error) {
	if len(in.Path) == 0 || !decision.ReplacesHop(&inst.Core.Status, []string{in.Path[0].Version}) {
		return in.Path, nil, nil
	}

	live, err := ob.migrationJobs(ctx, inst)
	jobs := make([]decision.Job, len(live))
	patches := make([]release.JobPatch, len(live))
	for i, job := range live {
		jobs[i], patches[i] = ob.judgeMigration(ctx, inst, job)
	}

	if err != nil || decision.MayReplaceHop(inst.Core, in.Path[0].Version, jobs) {
		return in.Path, patches, err
	}

	begun, err := in.At(ob.reviewer.Facts, inst.Core.Status.RanVersion())
	return slices.Concat([]plan.Hop{{
		Version: begun.Target,
		Chart:   begun.Chart,
		Err:     begun.ChartErr,
	}}, in.Path), patches, err
}

// keptVersion is used when the requested version is unavailable: the running version or, if the
// request is not known, the last target.
func keptVersion(core *v2alpha1.GitLabCore, in plan.Inputs) string {
	if in.VersionErr != nil && core.Status.Upgrading() {
		return core.Status.TargetVersion
	}
	return core.Status.RanVersion()
}

// valuesChanged takes the inputs of the running version.
func valuesChanged(core *v2alpha1.GitLabCore, running plan.Inputs) bool {
	return decision.ValuesChanged(core, running.MergedDigest(), running.WrittenDigest())
}

// checkVersion says whether the instance can go to the version the resource asks for: there is one,
// each chart on the way is on disk, and it is no downgrade.
func (ob observer) checkVersion(in plan.Inputs) outcome.Outcome {
	_, waits := errors.AsType[*version.ReferenceError](in.VersionErr)
	_, unread := errors.AsType[*chart.IndexError](in.VersionErr)
	switch {
	case unread:
		return outcome.Wait{
			Reason:  v2alpha1.ReasonRepositoryUnreachable,
			Message: in.VersionErr.Error(),
			After:   reconciler.Interval,
		}
	case waits:
		return outcome.Wait{
			Reason:  v2alpha1.ReasonVersionUnresolved,
			Message: in.VersionErr.Error(),
			After:   reconciler.Interval,
		}
	case in.VersionErr != nil:
		return outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: in.VersionErr.Error()}
	case in.ChartErr != nil:
		return unavailable(in.ChartErr)
	}

	if o := ob.reviewer.Transition(in.Resource, in.Target); o.Stops() {
		return o
	}
	if in.PathErr != nil {
		return outcome.Refuse{Reason: v2alpha1.ReasonUpgradePathBroken, Message: in.PathErr.Error()}
	}

	for _, hop := range in.Path {
		if hop.Err != nil {
			return unavailable(hop.Err)
		}
	}

	return outcome.Continue{}
}

// unavailable says why a chart cannot be opened. One that is in a repository is waited for.
func unavailable(err error) outcome.Outcome {
	pending, ok := errors.AsType[*chart.PendingError](err)
	switch {
	case !ok:
		return outcome.Refuse{Reason: v2alpha1.ReasonChartUnavailable, Message: err.Error()}
	case pending.Err != nil:
		return outcome.Wait{Reason: v2alpha1.ReasonChartPullFailed, Message: err.Error(), After: reconciler.Interval}
	}
	return outcome.Wait{Reason: v2alpha1.ReasonChartPulling, Message: err.Error(), After: pullInterval}
}

// pullInterval is when to look again for a chart that is being pulled.
const pullInterval = 2 * time.Second
