package gitlabcore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// gather asks for the facts. A version that cannot be gone to leaves a running instance at the version it runs: it is
// reported, and everything else the resource asks for still happens, except for values that came with it. Where the way to the target has several charts, the pass is about
// the first of them.
func (r *Reconciler) gather(ctx context.Context, p *pass) (plan.Inputs, outcome.Outcome) {
	in, err := plan.Gather(ctx, r.Reviewer.Facts, plan.OfGitLabCore(p.core), r.Reviewer.Settings)
	if err != nil {
		return plan.Inputs{}, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	p.NoteReferences(in)
	// Without all values no chart can be judged, and the pass stops at missingInput.
	if p.upgradeable = r.checkVersion(in); !p.upgradeable.Stops() && !in.Incomplete() {
		o := r.checkPath(ctx, p, in)
		if _, failed := o.(outcome.Fail); failed {
			p.upgradeable = nil
			return in, o
		}
		if p.upgradeable = o; !o.Stops() {
			p.upgradeable = r.preflight(ctx, p, in)
		}
		if _, waits := p.upgradeable.(outcome.Wait); waits && p.core.Status.Upgrade != nil {
			return in, p.upgradeable // Between two hops the upgrade keeps its target.
		}
	}
	if p.recovered && p.upgradeable.Stops() && !p.keepsUp() {
		starts, err := r.startsRecorded(ctx, p, in.Target)
		if err != nil {
			return in, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
		}
		if !starts {
			p.Step = release.Planning
			return in, p.upgradeable
		}
	}
	asked := in.Target
	if p.upgradeable.Stops() && p.core.Status.RanVersion() != "" {
		if in, err = in.At(r.Reviewer.Facts, p.kept(in)); err != nil {
			return plan.Inputs{}, outcome.Fail{Reason: v2alpha1.ReasonChartUnavailable, Err: err}
		}
	}
	if p.rejected = ""; p.rejects() {
		p.rejected = asked
	}
	if in, err = r.finishHopFirst(ctx, p, in); err != nil {
		return plan.Inputs{}, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	p.NewStatus.TargetVersion = in.Target
	p.Partial = in.Capabilities.Partial
	p.notePath(in.Path)
	if len(in.Path) > 0 {
		in = in.AtHop(in.Path[0])
	}
	p.Version = in.Target
	return in, p.holdValues(asked, in)
}

// kept is the version an instance goes on with that cannot go to the one it asks for: what ran, or, where it is not known what it
// asks for, what it was on its way to.
func (p *pass) kept(in plan.Inputs) string {
	if in.VersionErr != nil && p.core.Status.Upgrading() {
		return p.core.Status.TargetVersion
	}
	return p.core.Status.RanVersion()
}

// checkVersion says whether the instance can go to the version the resource asks for: there is one, each chart on the way is on disk,
// and it is no downgrade.
func (r *Reconciler) checkVersion(in plan.Inputs) outcome.Outcome {
	_, waits := errors.AsType[*version.ReferenceError](in.VersionErr)
	_, unread := errors.AsType[*chart.IndexError](in.VersionErr)
	switch {
	case unread:
		return outcome.Wait{Reason: v2alpha1.ReasonRepositoryUnreachable, Message: in.VersionErr.Error(), After: reconciler.Interval}
	case waits:
		return outcome.Wait{Reason: v2alpha1.ReasonVersionUnresolved, Message: in.VersionErr.Error(), After: reconciler.Interval}
	case in.VersionErr != nil:
		return outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: in.VersionErr.Error()}
	case in.ChartErr != nil:
		return unavailable(in.ChartErr)
	}
	if o := r.Reviewer.Transition(in.Resource, in.Target); o.Stops() {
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

// plan makes the plan and turns its verdict into an outcome.
func (r *Reconciler) plan(ctx context.Context, p *pass, in plan.Inputs) (plan.Plan, outcome.Outcome) {
	p.Step = release.Planning
	if o := r.missingInput(p, in); o.Stops() {
		return plan.Plan{}, o
	}
	baseline := r.Engine.Baseline(p.Pass, r.Reviewer.Facts)
	review, err := r.Reviewer.Review(ctx, admit.Request{Inputs: &in, Baseline: baseline})
	if err != nil {
		return plan.Plan{}, outcome.Fail{Reason: v2alpha1.ReasonRenderFailed, Err: err}
	}
	// These come before NotePlan, so that the status never has the digest of values that are held.
	if o := p.awaitsChart(review); o.Stops() {
		return review.Plan, o
	}
	if o := review.Hold(ctx, baseline); o.Stops() {
		p.noteHeld(o)
		return review.Plan, o
	}
	if o := r.guardKeys(ctx, p, review); o.Stops() {
		return review.Plan, o
	}
	p.Checked = new(review.Checked())
	o := review.Outcome(p.Ran(), p.NotePlan(review.Plan)...)
	p.NoteWarnings(review.Verdict, review.Plan.Missing, o)
	return review.Plan, o
}

// noteHeld chooses the condition that reports why a change is held.
func (p *pass) noteHeld(o outcome.Outcome) {
	refused, ok := o.(outcome.Refuse)
	if !ok {
		p.Step = release.Gathering // A read that failed says nothing about the spec.
	} else if refused.Reason == v2alpha1.ReasonDowngradeRefused || refused.Reason == v2alpha1.ReasonUpgradePathBroken {
		p.upgradeable = o
	}
}

// missingInput waits for what spec.version or spec.chart.valuesFrom names and is not there yet.
func (r *Reconciler) missingInput(p *pass, in plan.Inputs) outcome.Outcome {
	if w, ok := p.upgradeable.(outcome.Wait); ok && !p.Ran() && !p.recovered {
		return w
	}
	if _, pending := errors.AsType[*chart.PendingError](in.ChartErr); pending {
		return unavailable(in.ChartErr)
	}
	if in.ChartErr != nil && p.Ran() {
		return outcome.Refuse{Reason: v2alpha1.ReasonChartUnavailable, Message: fmt.Sprintf(
			"%s; the release runs this version and is not repaired without it: put its archive into the folder of HELM_CHARTS", in.ChartErr)}
	}
	for _, ref := range in.References {
		if ref.Invalid {
			return outcome.Refuse{Reason: v2alpha1.ReasonValuesReferenceInvalid, Message: ref.Field + ": " + ref.Problem}
		}
		if ref.Incomplete() {
			return outcome.Wait{Reason: v2alpha1.ReasonValuesReferenceNotFound, Message: ref.Field + ": " + ref.Problem, After: reconciler.Interval}
		}
	}
	return outcome.Continue{}
}
