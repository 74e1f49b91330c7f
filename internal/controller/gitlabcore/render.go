package gitlabcore

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// rendered holds the manifests of a release that has passed its checks and is ready for its hooks.
type rendered struct {
	release.Rendering
	// usage names the database and the encryption keys that the release uses, for the version record.
	usage storeddata.Usage
	// secrets is the result of applying the GitLabSecrets, which is then no longer among the objects.
	secrets apply.ChangeSet
	// selection chooses the objects to apply.
	selection release.Selection
	// keepWaitDeadline is true if the user has limited the chart's wait for batched background migrations.
	keepWaitDeadline bool
}

// render does everything that precedes the hooks of a release: it renders and checks the chart, and has
// the Secrets generated. decision.RunRender calls the actions in the order below, until one of them stops.
func (r *Reconciler) render(ctx context.Context, inst instance, req deployRequest) (deployment, rendered) {
	var deployed deployment
	var manifests rendered

	ending := decision.RunRender(decision.RenderActions{
		CheckPlan: func() decision.Ending {
			deployed, manifests = r.prepare(ctx, inst, req)
			return deployed.result.Ending
		},
		RecheckClaims: func() decision.Ending {
			deployed = r.recheckClaims(ctx, deployed, manifests)
			return deployed.result.Ending
		},
		StoreRecovered: func() decision.Ending {
			deployed = r.storeRecovered(ctx, req, deployed)
			return deployed.result.Ending
		},
		ApplySecrets: func() decision.Ending {
			var secretsOutcome outcome.Outcome
			manifests, secretsOutcome = r.applySecrets(ctx, inst, manifests)
			return decision.Preparing.End(secretsOutcome)
		},
	})

	return deployed.endAt(ending), manifests
}

// prepare renders the chart, checks the result, and records the rendered kinds in the status.
func (r *Reconciler) prepare(ctx context.Context, inst instance, req deployRequest) (deployment, rendered) {
	review, deployed := r.observer().review(ctx, inst, req)
	if deployed.result.Stops() {
		return deployed, rendered{}
	}

	usage, dataOutcome := r.guard().CheckPlan(ctx, inst, req.data, &review.Plan, review.History)
	if dataOutcome.Stops() {
		return deployed.endAt(decision.Planning.End(dataOutcome)), rendered{}
	}

	deployed.result.Check = release.NewCheck(inst.Instance, release.CheckRequest{
		Target:   req.target,
		Plan:     review.Plan,
		Verdict:  review.Verdict,
		Checked:  review.Checked(),
		Accepted: review.Accepted,
		Outcome:  review.outcome,
	})
	if review.outcome.Stops() {
		return deployed.endAt(decision.Planning.End(review.outcome)), rendered{}
	}

	shared, keysPending := r.guard().CheckSharedDatabase(ctx, inst, &review.Plan, review.History)
	if shared.Stops() {
		return deployed.endAt(decision.Planning.End(shared)), rendered{}
	}

	rendering, checkpoint, ending := r.Engine.Prepare(ctx, inst.Instance, review.Plan)
	rendering.KeysPending = keysPending
	deployed.result.Checkpoint = checkpoint

	return deployed.endAt(ending), rendered{
		Rendering:        rendering,
		usage:            usage,
		keepWaitDeadline: upgrade.SetsWaitDeadline(review.Plan.Effective),
	}
}

// recheckClaims stops a deployment if one of its PVCs was deleted while the chart was being rendered.
func (r *Reconciler) recheckClaims(ctx context.Context, deployed deployment, manifests rendered) deployment {
	claimsAtRisk, ending := r.guard().RecheckClaims(ctx, deployed.inst, manifests.Objects)
	deployed.claimsAtRisk = claimsAtRisk

	return deployed.endAt(ending)
}

// decidedReview is the review of a plan that is no blocked change.
type decidedReview struct {
	admit.Review
	// outcome stops the reconcile if the plan cannot be applied. The status still gets the review's warnings.
	outcome outcome.Outcome
}

// review renders the chart and blocks a change that the webhook would have refused. The webhook does not
// see every change, such as an edit of a ConfigMap in valuesFrom.
func (ob observer) review(ctx context.Context, inst instance, req deployRequest) (decidedReview, deployment) {
	deployed := deployment{inst: inst}
	if missing := missingInput(inst, req); missing.Stops() {
		return decidedReview{}, deployed.endAt(decision.Planning.End(missing))
	}

	baseline := ob.Baseline(inst.Instance, ob.reviewer.Facts)
	review, err := ob.reviewer.Review(ctx, admit.Request{Inputs: &req.target.Inputs, Baseline: baseline})
	if err != nil {
		return decidedReview{}, deployed.endAt(decision.Planning.Fail(v2alpha1.ReasonRenderFailed, err))
	}
	if valuesNeedNewChart(inst, req, review) {
		return decidedReview{}, deployed.endAt(decision.Planning.End(explainWaitingPin(req.upgradeable)))
	}

	decided := review.Decide(ctx, admit.Terms{
		Last:           baseline,
		HasRun:         inst.Ran(),
		AlwaysBlocking: inst.CheckPolicies(review.Plan, req.target.Part),
	})
	if !decided.KeepsRunningRelease {
		passed := decision.Gathering.End(outcome.Continue{})
		return decidedReview{Review: review, outcome: decided.Outcome}, deployed.endAt(passed)
	}

	refusal, refused := decided.Outcome.(outcome.Refuse)
	if !refused {
		// A read has failed, which says nothing about the spec.
		return decidedReview{}, deployed.endAt(decision.Gathering.End(decided.Outcome))
	}

	if refusesVersion(refusal) {
		deployed.refusedVersion = refusal
	}
	return decidedReview{}, deployed.endAt(decision.Planning.End(refusal))
}

// valuesNeedNewChart reports whether the user has raised the GitLab version in the values together with
// a chart version that cannot be applied yet. The old chart must not migrate to that GitLab version.
func valuesNeedNewChart(inst instance, req deployRequest, review admit.Review) bool {
	planned := &review.Plan

	isRunning := inst.Ran() || inst.Recovered
	keepsOldChart := isRunning && req.upgradeable.Stops() && req.hop == nil
	if !keepsOldChart || planned.Rendered == nil {
		return false
	}

	alreadyApplied := !inst.Recovered && inst.OldStatus.EffectiveValuesDigest == planned.ValuesDigest()
	if alreadyApplied || !planned.PinsGitLab() {
		return false
	}

	databaseVersion := cmp.Or(review.History.Migrated, inst.Core.Status.GitLabVersion)
	return planned.Migrates() != databaseVersion
}

// explainWaitingPin adds to the cause of a wait that it also holds values with a pin, unless the pin may be that cause.
func explainWaitingPin(cause outcome.Outcome) outcome.Outcome {
	if refusal, refused := cause.(outcome.Refuse); refused && refusesVersion(refusal) {
		return cause
	}

	const intro = "the changed values are postponed, because they pin another GitLab version " +
		"(to apply other edits now, revert the pin)"
	return decision.WithIntro(intro, cause)
}

func refusesVersion(refusal outcome.Refuse) bool {
	return refusal.Reason == v2alpha1.ReasonDowngradeRefused || refusal.Reason == v2alpha1.ReasonUpgradePathBroken
}

// missingInput returns an outcome that stops the reconcile if the version, the chart or an entry of
// spec.chart.valuesFrom is not available.
func missingInput(inst instance, req deployRequest) outcome.Outcome {
	// A new instance has no running version to fall back to.
	isNew := !inst.Ran() && !inst.Recovered
	if wait, isWait := req.upgradeable.(outcome.Wait); isWait && isNew {
		return wait
	}

	chartErr := req.target.Inputs.ChartErr
	if _, awaitsPull := errors.AsType[*chart.PendingError](chartErr); awaitsPull {
		return chartErrorOutcome(chartErr)
	}
	if chartErr != nil && inst.Ran() {
		message := fmt.Sprintf("%s; the instance runs this version, and drift is not corrected without its chart: "+
			"put its archive into the folder of HELM_CHARTS", chartErr)
		return outcome.Refuse{Reason: v2alpha1.ReasonChartUnavailable, Message: message}
	}

	for _, ref := range req.target.Inputs.References {
		if ref.Invalid {
			return outcome.Refuse{
				Reason:  v2alpha1.ReasonValuesReferenceInvalid,
				Message: ref.Field + ": " + ref.Explain(),
			}
		}
		if ref.Incomplete() {
			return outcome.Wait{
				Reason:  v2alpha1.ReasonValuesReferenceNotFound,
				Message: ref.Field + ": " + ref.Explain(),
				After:   reconciler.Interval,
			}
		}
	}

	return outcome.Continue{}
}
