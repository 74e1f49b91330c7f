package gitlabcore

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// preflightInterval is when a version that was rejected is tried again.
const preflightInterval = 10 * time.Minute

// maxUnfinished is how many dry runs in a row may get no answer before the version counts as rejected.
const maxUnfinished = 3

// moveKeysAdvice follows a chart's refusal of the values. Removing the old keys alone would reach the running chart,
// because no rule can tell that edit from a revert.
const moveKeysAdvice = "; if keys have moved, remove the old keys and add the new keys in one edit"

// preflight is the last check of a version. It is lost with the process, which then makes another one.
type preflight struct {
	digest  string
	at      time.Time
	outcome outcome.Outcome
	// appliedDigest identifies the values that ran at the time.
	appliedDigest string
	// warnings are those of the requested chart with the current values. They are nil if it was not reviewed.
	warnings *condition.Warnings
	// removedServer is the Service of a server with data that the first hop deletes, or "".
	removedServer string
	// unfinished counts the dry runs since then that got no answer.
	unfinished int
}

// holdsFor reports whether the check can stand in for a new one. A rejection ends with the values that ran, because an
// upgrade may be refused until the running chart has got an edit, such as a move off a bundled server.
func (p preflight) holdsFor(inst instance, digest string) bool {
	if decision.IsRejection(p.outcome) && p.appliedDigest != inst.Core.Status.EffectiveValuesDigest {
		return false
	}
	return p.digest == digest && inst.Now.Sub(p.at) < preflightInterval
}

// preflight says whether the running chart may be left. Every chart on the way has to render, and the cluster has to accept the first
// step in a dry run. It is asked again between two hops, since the target or the values may have changed, and never within one.
func (ob observer) preflight(ctx context.Context, inst instance, in plan.Inputs) (*values.Redactor, preflight) {
	status := &inst.Core.Status
	if status.Upgrade != nil && status.RanVersion() != status.Version {
		return nil, preflight{outcome: outcome.Continue{}}
	}
	digest := in.Digest() + inst.Core.Annotations[accept.Annotation]
	if known := ob.preflights.Load(inst.UID()); known.holdsFor(inst, digest) {
		return nil, known
	}
	review, o := ob.tryPlan(ctx, inst, in, "")
	secrets := secretsOf(review)
	warnings := warningsOf(review)
	for _, hop := range in.Path[:len(in.Path)-1] {
		if !o.Stops() {
			review, o = ob.tryPlan(ctx, inst, in.AtHop(hop), "")
			secrets = cmp.Or(secretsOf(review), secrets)
		}
	}
	if !o.Stops() {
		o = ob.checkEditOnTheWay(ctx, inst, in)
	}
	var removedServer string
	if !o.Stops() && decision.Cancelable(status) {
		first := in.AtHop(in.Path[0])
		review, o = ob.tryPlan(ctx, inst, first, "")
		secrets = cmp.Or(secretsOf(review), secrets)
		if !o.Stops() {
			o = ob.tryFirstStep(ctx, inst, first, review.Plan)
		}
		if !o.Stops() {
			removedServer, o = ob.findRemovedServer(ctx, review.Plan)
		}
	}
	if o.Stops() && !decision.IsRejection(o) {
		return secrets, preflight{outcome: o}
	}

	finished := preflight{
		digest:        digest,
		at:            inst.Now,
		outcome:       o,
		appliedDigest: status.EffectiveValuesDigest,
		warnings:      warnings,
		removedServer: removedServer,
	}
	ob.preflights.Store(inst.UID(), finished)
	return secrets, finished
}

// tryPlan reviews a version that does not run yet, and says why it cannot be gone to. The review is nil if it could not be made.
func (ob observer) tryPlan(ctx context.Context, inst instance, in plan.Inputs, part string) (*admit.Review, outcome.Outcome) {
	baseline := ob.Baseline(inst.Instance, ob.reviewer.Facts)
	review, err := ob.reviewer.Review(ctx, admit.Request{Inputs: &in, Baseline: baseline})
	if err != nil {
		return nil, notChecked(in.Target, err.Error())
	}
	var stops []finding.Code
	if !inst.Core.Status.Upgrading() { // No policy stops an upgrade under way.
		stops = inst.CheckPolicies(review.Plan, part)
	}
	decided := review.Decide(ctx, admit.Terms{Last: baseline, HasRun: true, AlwaysBlocking: stops})
	switch o := decided.Outcome.(type) {
	case outcome.Wait:
		return &review, notChecked(in.Target, o.Message)
	case outcome.Refuse:
		why := o.Message
		if review.Plan.Rendered == nil {
			why += moveKeysAdvice
		}
		rejection := rejected(in.Target, why)
		rejection.Codes = o.Codes
		return &review, rejection
	case outcome.Fail:
		return &review, notChecked(in.Target, o.Err.Error())
	}
	return &review, outcome.Continue{}
}

func secretsOf(review *admit.Review) *values.Redactor {
	if review == nil {
		return nil
	}
	return new(release.RedactorOf(review.Plan))
}

// warningsOf returns the warnings of a review. It returns nil without a render, which most warnings need.
func warningsOf(review *admit.Review) *condition.Warnings {
	if review == nil || review.Plan.Rendered == nil {
		return nil
	}
	return new(release.WarningsWhilePostponed(review.Plan, review.Verdict))
}

// tryFirstStep asks the cluster whether it would accept what the first step to a version applies.
func (ob observer) tryFirstStep(ctx context.Context, inst instance, in plan.Inputs, pl plan.Plan) outcome.Outcome {
	rendering := release.Rendering{Result: *pl.Rendered, CompletedJobs: inst.OldStatus.CompletedJobs}
	rendering.FixesForObject = pl.FixesForObject
	if parts := upgrade.Split(rendering.Objects); parts.Migrations != nil {
		step := upgrade.Steps()[0]
		rendering.Objects = append(parts.Objects(step), parts.Job(upgrade.Attempt{Step: step, Version: in.Target, Generation: inst.Core.Generation}))
	}
	if o := ob.CheckHelm(ctx, inst.Instance, pl); o.Stops() {
		return o
	}
	refusal, err := ob.dryRun(ctx, inst.Owner, rendering)
	if err != nil {
		refusal = err.Error()
		unfinished := ob.preflights.Load(inst.UID()).unfinished + 1
		ob.preflights.Store(inst.UID(), preflight{unfinished: unfinished})
		if unfinished < maxUnfinished {
			return notChecked(in.Target, pl.Effective.Secrets().Clean(refusal))
		}
	}
	if refusal != "" {
		return rejected(in.Target, pl.Effective.Secrets().Clean(refusal)) // Later reconciles repeat it without a plan.
	}
	return outcome.Continue{}
}

// findRemovedServer returns the Service of a server with data that a plan deletes, or "".
func (ob observer) findRemovedServer(ctx context.Context, next plan.Plan) (string, outcome.Outcome) {
	live, err := ob.reviewer.Facts.Live(ctx, next.Release)
	if err != nil {
		return "", notChecked(next.Target, err.Error())
	}

	for _, server := range removal.Servers(live, next.Rendered.Objects) {
		if server.HoldsData() {
			return next.Effective.Secrets().Clean(server.Service.GetName()), outcome.Continue{}
		}
	}
	return "", outcome.Continue{}
}

func notChecked(version, why string) outcome.Outcome {
	return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: fmt.Sprintf("chart %s is not checked yet: %s", version, why), After: reconciler.Interval}
}

func rejected(version, why string) outcome.Refuse {
	return outcome.Refuse{Reason: v2alpha1.ReasonPreflightRejected, Message: fmt.Sprintf(
		"chart %s is rejected, what runs is kept, and it is tried again every 10 minutes: %s", version, why)}
}
