package gitlabcore

import (
	"context"
	"errors"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// act performs the plan and returns the outcome of the reconcile. Only this file and the engine set its step.
func (r *Reconciler) act(ctx context.Context, p *pass) outcome.Outcome {
	p.noteState()
	if o := r.protectKeys(ctx, p); o.Stops() && !p.Suspended {
		return p.end(decision.Ending{Stage: p.state.Unresolved.Stage, Outcome: o})
	}
	if err := p.state.claimsErr; err != nil {
		return p.end(readFailed(err))
	}
	if err := r.recordClaims(ctx, p, p.state.claims, p.decided.Claims.Record); err != nil && p.decided.Task != decision.Stop {
		return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}
	switch p.decided.Task {
	case decision.Upgrade:
		return r.upgrade(ctx, p, p.state.inputs)
	case decision.ApplyVersion:
		return r.applyVersion(ctx, p, p.state.inputs)
	case decision.Stop:
	}
	return p.end(p.decided.Ending)
}

// noteState passes what was read on to the engine and the report.
func (p *pass) noteState() {
	s := p.state
	p.upgradeable = s.Upgradeable
	p.ClaimsAtRisk = p.decided.Claims.AtRisk
	if s.gathered != nil {
		p.NoteReferences(*s.gathered)
	}
	if !s.Unresolved.Stops() {
		p.NewStatus.TargetVersion, p.Version = s.target, s.inputs.Target
		p.notePath()
	}
}

// end notes the stage at which the reconcile ends, and returns its outcome.
func (p *pass) end(e decision.Ending) outcome.Outcome {
	p.Step = e.Stage
	if e.Stage == decision.Preparing && p.keysLost() && p.hop != nil && p.upgradeable != nil && !p.upgradeable.Stops() {
		p.upgradeable = e.Outcome
	}
	return e.Outcome
}

// keepUp looks after a running release that the reconcile has left alone because a change waits, is refused or has failed.
func (r *Reconciler) keepUp(ctx context.Context, p *pass, o outcome.Outcome) {
	if !p.Ran() || !p.recordRead {
		return
	}
	switch decision.UpkeepAfter(decision.Ending{Stage: p.Step, Outcome: o}, p.keysLost()) {
	case decision.Repair:
		r.Engine.Repair(ctx, p.Pass)
	case decision.RepairUpdatable:
		r.Engine.RepairUpdatable(ctx, p.Pass)
	case decision.RepairWithoutPods:
		r.Engine.RepairWithoutPods(ctx, p.Pass)
	case decision.ReportMissing:
		r.Engine.ReportMissing(ctx, p.Pass, o)
	case decision.LeaveAlone:
	}
}

// applyVersion applies the whole release, outside the steps of an upgrade.
func (r *Reconciler) applyVersion(ctx context.Context, p *pass, in plan.Inputs) outcome.Outcome {
	if rest, unchanged := r.Engine.Unchanged(ctx, p.Pass, in); unchanged && !p.recovered {
		if o := r.resume(ctx, p, decision.Preparing); o.Stops() {
			return o
		}
		return r.Engine.CheckUnchanged(ctx, p.Pass, rest)
	}
	if o, kept := r.keepWithoutChart(ctx, p, in); kept {
		return o
	}
	rendering, applied, o := r.render(ctx, p, in)
	if o.Stops() {
		return o
	}
	if o = r.holdMigrations(ctx, p, rendering); o.Stops() {
		return o
	}
	o = r.Engine.Apply(ctx, p.Pass, rendering, applied)
	if p.Step == decision.CheckingWorkloads {
		r.recordRenderedClaims(ctx, p, rendering.Objects)
	}
	return o
}

// keepWithoutChart looks after an unedited instance whose chart has to be pulled again, as after a restart of the operator.
func (r *Reconciler) keepWithoutChart(ctx context.Context, p *pass, in plan.Inputs) (outcome.Outcome, bool) {
	_, pending := errors.AsType[*chart.PendingError](in.ChartErr)
	if !pending || p.recovered || p.keysLost() || in.Incomplete() {
		return nil, false
	}
	if !decision.AppliedAsIs(p.core, in.Target) || valuesChanged(p.core, in) || r.secretsReady(ctx, p).Stops() {
		return nil, false
	}
	return r.Engine.KeepApplied(ctx, p.Pass)
}

// resume takes a reconcile with unchanged inputs to a stage, if the GitLabSecrets of the release is still ready.
func (r *Reconciler) resume(ctx context.Context, p *pass, to decision.Stage) outcome.Outcome {
	if end := r.secretsReady(ctx, p); end.Stops() {
		return p.end(end)
	}
	p.Step = to
	return outcome.Continue{}
}

// render plans the release and applies its Secrets. It returns what is left to apply, and what was applied.
func (r *Reconciler) render(ctx context.Context, p *pass, in plan.Inputs) (release.Rendering, apply.ChangeSet, outcome.Outcome) {
	pl, o := r.plan(ctx, p, in)
	if o.Stops() {
		return release.Rendering{}, nil, o
	}
	rendering, o := r.Engine.Prepare(ctx, p.Pass, pl)
	if o.Stops() {
		return rendering, nil, o
	}
	if end := r.recheckClaims(ctx, p, rendering.Objects); end.Stops() {
		p.KeepValuesDigests()
		return rendering, nil, p.end(end)
	}
	if end := r.storeRecovered(ctx, p); end.Stops() {
		return rendering, nil, p.end(end)
	}
	return r.applySecrets(ctx, p, rendering)
}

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

// acceptRecovered stores a version that was found in the namespace, once the spec has passed the checks of a new resource.
func (r *Reconciler) acceptRecovered(ctx context.Context, p *pass, in plan.Inputs) outcome.Outcome {
	if !p.recovered {
		return outcome.Continue{}
	}
	pl, o := r.plan(ctx, p, in)
	if !o.Stops() {
		_, o = r.Engine.Prepare(ctx, p.Pass, pl)
	}
	if o.Stops() {
		return o
	}
	if end := r.storeRecovered(ctx, p); end.Stops() {
		return p.end(end)
	}
	// That plan is not applied.
	p.Step, p.NewStatus.Policies = release.Gathering, p.OldStatus.Policies
	p.KeepValuesDigests()
	return o
}
