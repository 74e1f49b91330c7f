package gitlabcore

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// deployRequest asks to apply a chart version, either as a whole or as one step of a hop. A hop is the
// upgrade from one chart version to the next on the upgrade path.
type deployRequest struct {
	// target is the chart version to apply now.
	target release.Target
	// finalVersion is the chart version at the end of the upgrade path.
	finalVersion string
	// upgradeable says whether the instance can move to the version in its spec.
	upgradeable outcome.Outcome
	// data is the state of the encryption keys and PVCs that GitLab's data depends on.
	data storeddata.Observation
	// hop holds the upgrade step to apply. It is nil if the whole release is applied.
	hop *v2alpha1.UpgradeStatus
	// backup is the backup taken for the hop, or nil. Both are saved in the version record.
	backup *v2alpha1.BackupRecord
	// notPruned lists objects that are kept although they are not rendered.
	notPruned []object.Ref
}

// request returns the request for the chart version that this reconcile works on.
func (o observation) request() deployRequest {
	hop := o.hop()
	step := ""
	if hop != nil {
		step = string(hop.Step)
	}

	return deployRequest{
		target:       release.NewTarget(o.target.inputs, step),
		finalVersion: o.target.version,
		upgradeable:  o.target.upgradeable,
		data:         o.data,
		hop:          hop,
	}
}

// deployment is the result of a deployRequest. It has nothing to do with a Kubernetes Deployment.
type deployment struct {
	result release.Result
	// inst is the instance as it is stored afterwards.
	inst instance
	// refusedVersion is set if the checks found a downgrade or a broken upgrade path. It then decides
	// the Upgradeable condition.
	refusedVersion outcome.Outcome
	// claimsAtRisk names the PVCs that were deleted during the render.
	claimsAtRisk []string
	// hop is the request's hop with its GitLab version filled in. It is nil unless a step was rendered.
	hop *v2alpha1.UpgradeStatus
}

// endAt returns a copy of the deployment with the given ending.
func (d deployment) endAt(ending decision.Ending) deployment {
	d.result.Ending = ending
	return d
}

// status returns the old status with the versions and digests that result from the deployment.
func (d deployment) status(targetVersion string) v2alpha1.ReleaseStatus {
	status := d.result.Progress(d.inst.Instance)
	status.TargetVersion = targetVersion
	return status
}

// applyVersion renders and applies the whole release, unless nothing has changed since the last apply.
// The steps of an upgrade go through applyStep instead.
func (r *Reconciler) applyVersion(ctx context.Context, inst instance, req deployRequest) deployment {
	if resumed, unchanged := r.resume(ctx, inst, req); unchanged {
		return resumed
	}

	if r.observer().canRunWithoutChart(ctx, inst, req) {
		result, kept := r.Engine.KeepApplied(ctx, inst.Instance)
		if !kept {
			result.Ending = decision.Planning.End(missingInput(inst, req))
		}
		return deployment{inst: inst, result: result}
	}

	deployed, manifests := r.render(ctx, inst, req)
	if deployed.result.Stops() {
		return deployed
	}

	selection, jobPatches, err := r.observer().selectAtRest(ctx, deployed.inst, manifests.Objects)
	if err != nil {
		return deployed.endAt(decision.Preparing.Fail(v2alpha1.ReasonDiscoveryFailed, err))
	}
	r.Engine.PatchJobs(ctx, jobPatches)

	selection.NotPruned = slices.Concat(req.notPruned, selection.NotPruned)
	manifests.selection = selection
	deployed = r.deploy(ctx, req, deployed, manifests)

	fullyApplied := deployed.result.Stage == decision.CheckingWorkloads
	if fullyApplied {
		r.guard().RecordRenderedClaims(ctx, deployed.inst, req.data, manifests.Objects)
	}

	return deployed
}

// resume continues from the last apply without rendering the chart. It reports false if the release has
// to be applied again, because its inputs or one of its objects have changed.
func (r *Reconciler) resume(ctx context.Context, inst instance, req deployRequest) (deployment, bool) {
	deployed := deployment{inst: inst}

	rest, unchanged := r.Engine.Reader().Unchanged(ctx, inst.Instance, req.target)
	if !unchanged || inst.Recovered {
		return deployed, false
	}
	if ending := r.observer().secretsReady(ctx, inst); ending.Stops() {
		return deployed.endAt(ending), true
	}

	// The step is already applied, and the upgrade checks the workloads itself.
	if req.hop != nil && rest.Failed == nil {
		r.Engine.DeleteFinishedHooks(ctx, inst.Instance, rest)
		return deployed.endAt(decision.Upgrading.End(outcome.Continue{})), true
	}

	resumeRequest := release.ResumeRequest{Target: req.target, Rest: rest, NotPruned: req.notPruned}
	deployed.result.Applied, deployed.result.Ending = r.Engine.Resume(ctx, inst.Instance, resumeRequest)
	return deployed, true
}

// canRunWithoutChart reports whether an instance is unchanged and only waits for its chart to be pulled
// again, as it does after a restart of the operator.
func (ob observer) canRunWithoutChart(ctx context.Context, inst instance, req deployRequest) bool {
	inputs := req.target.Inputs
	if _, awaitsPull := errors.AsType[*chart.PendingError](inputs.ChartErr); !awaitsPull {
		return false
	}
	if inst.Recovered || req.data.KeysVerdict.Outcome.Stops() || inputs.Incomplete() {
		return false
	}

	unchanged := decision.AppliedAsIs(inst.Core, inputs.Target) && !valuesChanged(inst.Core, inputs)
	return unchanged && !ob.secretsReady(ctx, inst).Stops()
}

// deploy runs the hooks of a rendered release, records the attempt and applies the objects. Each action
// adds its result to deployed, and decision.RunDeployment stops at the first action that has to wait or fails.
func (r *Reconciler) deploy(
	ctx context.Context, req deployRequest, deployed deployment, manifests rendered,
) deployment {
	ending := decision.RunDeployment(decision.DeploymentActions{
		RunHooks:      func() decision.Ending { return r.runHooks(ctx, req, manifests, &deployed) },
		CheckMounts:   func() decision.Ending { return r.checkMounts(ctx, manifests, deployed) },
		RecordAttempt: func() decision.Ending { return r.recordAttempt(ctx, req, manifests, &deployed) },
		Apply:         func() decision.Ending { return r.applyManifests(ctx, req, manifests, &deployed) },
	})
	return deployed.endAt(ending)
}

func (r *Reconciler) runHooks(
	ctx context.Context, req deployRequest, manifests rendered, deployed *deployment,
) decision.Ending {
	hooks, ending := r.Engine.RunHooks(ctx, deployed.inst.Instance, release.HooksRequest{
		Target:    req.target,
		Rendering: manifests.Rendering,
		Check:     *deployed.result.Check,
	})
	deployed.result.Hooks = hooks

	ending.Outcome = storeddata.ExplainHookFailure(ending.Outcome, req.target.Version(), req.data.Keys)
	return ending
}

// checkMounts keeps an upgrade from beginning while the new pods of webservice or Sidekiq could not start.
func (r *Reconciler) checkMounts(ctx context.Context, manifests rendered, deployed deployment) decision.Ending {
	if deployed.hop == nil {
		return decision.Ending{}
	}

	return decision.CheckMountsBeforeHop(deployed.inst.Core, *deployed.hop, func() (string, error) {
		objects := manifests.selection.Pick(manifests.Objects)
		return r.Engine.DescribeMissingRailsMounts(ctx, deployed.inst.Instance, objects)
	})
}

// recordAttempt saves the chart version before any of its migrations can start. It writes both the status
// and the version record, a ConfigMap that outlives the GitLabCore.
func (r *Reconciler) recordAttempt(
	ctx context.Context, req deployRequest, manifests rendered, deployed *deployment,
) decision.Ending {
	checkpoint, ending := r.Engine.RecordAttempt(ctx, deployed.inst.Instance, release.AttemptRequest{
		Target:     req.target,
		Rendering:  manifests.Rendering,
		Selection:  manifests.selection,
		Checkpoint: deployed.result.Checkpoint,
	})
	deployed.result.Checkpoint = checkpoint
	if ending.Stops() {
		return ending
	}

	status := v2alpha1.GitLabCoreStatus{
		ReleaseStatus: deployed.status(req.finalVersion),
		Upgrade:       cmp.Or(deployed.hop, req.hop),
		LastBackup:    req.backup,
	}
	if err := r.guard().RecordAttempt(ctx, deployed.inst, status, manifests.usage); err != nil {
		return decision.Preparing.Fail(v2alpha1.ReasonRecordFailed, err)
	}

	return ending
}

func (r *Reconciler) applyManifests(
	ctx context.Context, req deployRequest, manifests rendered, deployed *deployment,
) decision.Ending {
	applyRequest := release.ApplyRequest{
		Target:         req.target,
		Rendering:      manifests.Rendering,
		Selection:      manifests.selection,
		AlreadyApplied: manifests.secrets,
		Check:          *deployed.result.Check,
		Hooks:          deployed.result.Hooks,
		Checkpoint:     deployed.result.Checkpoint,
	}

	var ending decision.Ending
	if deployed.hop != nil {
		deployed.result.Applied, ending = r.Engine.ApplyPart(ctx, deployed.inst.Instance, applyRequest)
	} else {
		deployed.result.Applied, ending = r.Engine.Apply(ctx, deployed.inst.Instance, applyRequest)
	}

	return ending
}
