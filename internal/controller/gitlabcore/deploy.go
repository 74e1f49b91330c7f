package gitlabcore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// deployRequest asks to apply a chart version, whole or as one step of an upgrade.
type deployRequest struct {
	target release.Target
	// finalVersion is the end of the path, and upgradeable says whether the instance can go to the requested version.
	finalVersion string
	upgradeable  outcome.Outcome
	data         storeddata.Observation
	// hop has the step to apply, and is nil for the whole release. It goes into the version record with backup.
	hop    *v2alpha1.UpgradeStatus
	backup *v2alpha1.BackupRecord
	// notPruned stay although they are not rendered.
	notPruned []object.Ref
}

func (o observation) request() deployRequest {
	req := deployRequest{finalVersion: o.target.version, upgradeable: o.target.upgradeable, data: o.data, hop: o.hop()}
	step := ""
	if req.hop != nil {
		step = string(req.hop.Step)
	}
	req.target = release.NewTarget(o.target.inputs, step)
	return req
}

// deployment is the result of a deployRequest.
type deployment struct {
	result release.Result
	// inst is the instance as it is stored afterwards.
	inst instance
	// refusedVersion replaces the verdict of the observation, if the plan has found a downgrade or a broken path.
	refusedVersion outcome.Outcome
	// claimsAtRisk were deleted during the render.
	claimsAtRisk []string
	// hop is the requested one with its version of GitLab, if a step was rendered.
	hop *v2alpha1.UpgradeStatus
}

func (d deployment) endAt(end decision.Ending) deployment {
	d.result.Ending = end
	return d
}

// status has the versions and digests after the deployment.
func (d deployment) status(targetVersion string) v2alpha1.ReleaseStatus {
	status := d.result.Progress(d.inst.Instance)
	status.TargetVersion = targetVersion
	return status
}

// rendered is a release that is ready for its hooks.
type rendered struct {
	release.Rendering
	usage storeddata.Usage
	// secrets is its GitLabSecrets, which is applied already and is no longer among the objects.
	secrets   apply.ChangeSet
	selection release.Selection
}

// applyVersion applies the whole release, outside the steps of an upgrade.
func (r *Reconciler) applyVersion(ctx context.Context, inst instance, req deployRequest) deployment {
	if out, unchanged := r.resume(ctx, inst, req); unchanged {
		return out
	}
	if r.observer().runsWithoutChart(ctx, inst, req) {
		result, kept := r.Engine.KeepApplied(ctx, inst.Instance)
		if !kept {
			result.Ending = decision.Planning.End(missingInput(inst, req))
		}
		return deployment{inst: inst, result: result}
	}

	out, objects := r.render(ctx, inst, req)
	if out.result.Stops() {
		return out
	}

	selection, patches, err := r.observer().selectAtRest(ctx, out.inst, objects.Objects)
	if err != nil {
		return out.endAt(decision.Preparing.Fail(v2alpha1.ReasonDiscoveryFailed, err))
	}
	r.Engine.PatchJobs(ctx, patches)

	objects.selection = selection
	objects.selection.NotPruned = slices.Concat(req.notPruned, objects.selection.NotPruned)
	out = r.deploy(ctx, req, out, objects)
	if out.result.Stage == decision.CheckingWorkloads {
		r.guard().RecordRenderedClaims(ctx, out.inst, req.data, objects.Objects)
	}

	return out
}

// resume goes on without a render. It reports false if the inputs or an object have changed since the last apply.
func (r *Reconciler) resume(ctx context.Context, inst instance, req deployRequest) (deployment, bool) {
	out := deployment{inst: inst}
	rest, unchanged := r.Engine.Reader().Unchanged(ctx, inst.Instance, req.target)
	if !unchanged || inst.Recovered {
		return out, false
	}
	if end := r.observer().secretsReady(ctx, inst); end.Stops() {
		return out.endAt(end), true
	}
	if req.hop != nil && rest.Failed == nil {
		return out.endAt(decision.Upgrading.End(outcome.Continue{})), true
	}

	out.result.Applied, out.result.Ending = r.Engine.Resume(ctx, inst.Instance, release.ResumeRequest{
		Target:    req.target,
		Rest:      rest,
		NotPruned: req.notPruned,
	})
	return out, true
}

// runsWithoutChart reports whether an instance is unedited and its chart has to be pulled again, as
// after a restart of the operator.
func (ob observer) runsWithoutChart(ctx context.Context, inst instance, req deployRequest) bool {
	in := req.target.Inputs
	_, pending := errors.AsType[*chart.PendingError](in.ChartErr)
	if !pending || inst.Recovered || req.data.KeysVerdict.Outcome.Stops() || in.Incomplete() {
		return false
	}
	return decision.AppliedAsIs(inst.Core, in.Target) && !valuesChanged(inst.Core, in) &&
		!ob.secretsReady(ctx, inst).Stops()
}

// render takes the release up to its hooks: it is planned and checked, and its Secrets are generated.
func (r *Reconciler) render(ctx context.Context, inst instance, req deployRequest) (out deployment, objects rendered) {
	end := decision.RunRender(decision.RenderActions{
		CheckPlan: func() decision.Ending {
			out, objects = r.prepare(ctx, inst, req)
			return out.result.Ending
		},
		RecheckClaims: func() (end decision.Ending) {
			out.claimsAtRisk, end = r.guard().RecheckClaims(ctx, inst, objects.Objects)
			if end.Stops() {
				out.result.Check = out.result.Check.WithOldValues(inst.Instance)
			}
			return end
		},
		StoreRecovered: func() decision.Ending {
			out = r.storeRecovered(ctx, req, out)
			return out.result.Ending
		},
		ApplySecrets: func() decision.Ending {
			var o outcome.Outcome
			objects, o = r.applySecrets(ctx, inst, objects)
			return decision.Preparing.End(o)
		},
	})
	return out.endAt(end), objects
}

// prepare makes the plan, checks it and records its kinds.
func (r *Reconciler) prepare(ctx context.Context, inst instance, req deployRequest) (out deployment, objects rendered) {
	review, out := r.observer().review(ctx, inst, req)
	if out.result.Stops() {
		return out, objects
	}

	usage, o := r.guard().CheckPlan(ctx, inst, req.data, &review.Plan, review.History)
	if o.Stops() {
		return out.endAt(decision.Planning.End(o)), objects
	}

	// Only now is there a Check, so that the status never has the digest of values that are blocked.
	o = review.Outcome(inst.Ran(), inst.CheckPolicies(review.Plan, req.target.Part)...)
	out.result.Check = release.NewCheck(inst.Instance, release.CheckRequest{
		Target:  req.target,
		Plan:    review.Plan,
		Verdict: review.Verdict,
		Checked: review.Checked(),
		Outcome: o,
	})
	if o.Stops() {
		return out.endAt(decision.Planning.End(o)), objects
	}

	objects.usage = usage
	objects.Rendering, out.result.Checkpoint, out.result.Ending = r.Engine.Prepare(ctx, inst.Instance, review.Plan)
	return out, objects
}

// review makes the plan, and stops a change that the webhook would have refused.
func (ob observer) review(ctx context.Context, inst instance, req deployRequest) (admit.Review, deployment) {
	out := deployment{inst: inst}
	if o := missingInput(inst, req); o.Stops() {
		return admit.Review{}, out.endAt(decision.Planning.End(o))
	}

	baseline := ob.Baseline(inst.Instance, ob.reviewer.Facts)
	review, err := ob.reviewer.Review(ctx, admit.Request{Inputs: &req.target.Inputs, Baseline: baseline})
	if err != nil {
		return review, out.endAt(decision.Planning.Fail(v2alpha1.ReasonRenderFailed, err))
	}
	if awaitsChart(inst, req, review) {
		return review, out.endAt(decision.Planning.End(req.upgradeable))
	}

	o := review.Hold(ctx, baseline)
	refusal, refused := o.(outcome.Refuse)
	if !refused {
		return review, out.endAt(decision.Gathering.End(o)) // A read that failed says nothing about the spec.
	}
	if refusal.Reason == v2alpha1.ReasonDowngradeRefused || refusal.Reason == v2alpha1.ReasonUpgradePathBroken {
		out.refusedVersion = o
	}

	return review, out.endAt(decision.Planning.End(o))
}

// awaitsChart reports whether a GitLab version was raised together with a chart that cannot be applied yet.
func awaitsChart(inst instance, req deployRequest, review admit.Review) bool {
	pl := &review.Plan
	runs := inst.Ran() || inst.Recovered
	keepsOldChart := runs && req.upgradeable.Stops() && req.hop == nil
	if !keepsOldChart || pl.Rendered == nil {
		return false
	}
	applied := !inst.Recovered && inst.OldStatus.EffectiveValuesDigest == pl.ValuesDigest()
	return !applied && pl.PinsGitLab() &&
		pl.Migrates() != cmp.Or(review.History.Migrated, inst.Core.Status.GitLabVersion)
}

// missingInput waits for what spec.version or spec.chart.valuesFrom names and is not there yet.
func missingInput(inst instance, req deployRequest) outcome.Outcome {
	in := req.target.Inputs
	if w, ok := req.upgradeable.(outcome.Wait); ok && !inst.Ran() && !inst.Recovered {
		return w
	}
	if _, pending := errors.AsType[*chart.PendingError](in.ChartErr); pending {
		return unavailable(in.ChartErr)
	}
	if in.ChartErr != nil && inst.Ran() {
		return outcome.Refuse{
			Reason: v2alpha1.ReasonChartUnavailable,
			Message: fmt.Sprintf(
				"%s; the instance runs this version, and drift is not corrected without its chart: put its archive into the folder of HELM_CHARTS",
				in.ChartErr,
			),
		}
	}

	for _, ref := range in.References {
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

// deploy runs the hooks of a rendered release, records the attempt and applies it. It adds the
// results to those of the render.
func (r *Reconciler) deploy(ctx context.Context, req deployRequest, out deployment, objects rendered) deployment {
	inst := out.inst.Instance
	out.result.Ending = decision.RunDeployment(decision.DeploymentActions{
		RunHooks: func() (end decision.Ending) {
			out.result.Hooks, end = r.Engine.RunHooks(ctx, inst, release.HooksRequest{
				Target:    req.target,
				Rendering: objects.Rendering,
				Check:     *out.result.Check,
			})
			return end.Stage.End(storeddata.ExplainHookFailure(end.Outcome, req.target.Version(), req.data.Keys))
		},
		RecordAttempt: func() (end decision.Ending) {
			out.result.Checkpoint, end = r.Engine.RecordAttempt(ctx, inst, release.AttemptRequest{
				Target:     req.target,
				Rendering:  objects.Rendering,
				Selection:  objects.selection,
				Checkpoint: out.result.Checkpoint,
			})
			if end.Stops() {
				return end
			}

			status := v2alpha1.GitLabCoreStatus{
				ReleaseStatus: out.status(req.finalVersion),
				Upgrade:       cmp.Or(out.hop, req.hop),
				LastBackup:    req.backup,
			}
			if err := r.guard().RecordAttempt(ctx, out.inst, status, objects.usage); err != nil {
				return decision.Preparing.Fail(v2alpha1.ReasonRecordFailed, err)
			}

			return end
		},
		Apply: func() (end decision.Ending) {
			operation := r.Engine.Apply
			if out.hop != nil {
				operation = r.Engine.ApplyPart
			}

			out.result.Applied, end = operation(ctx, inst, release.ApplyRequest{
				Target:     req.target,
				Rendering:  objects.Rendering,
				Selection:  objects.selection,
				Before:     objects.secrets,
				Check:      *out.result.Check,
				Hooks:      out.result.Hooks,
				Checkpoint: out.result.Checkpoint,
			})
			return end
		},
	})
	return out
}
