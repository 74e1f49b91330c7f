package gitlabcore

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// upgradeResult is the result of one reconcile of an upgrade, beside its deployment.
type upgradeResult struct {
	decision.UpgradeResult
	// passed has the preflight and the backup, if they count for this hop.
	passed map[v2alpha1.UpgradeStep]upgrade.Result
	// triedSecrets are the secrets of the plan that their Jobs were made from, or nil.
	triedSecrets *values.Redactor
}

// upgrade takes the actions in the order of decision.RunUpgrade.
func (r *Reconciler) upgrade(ctx context.Context, inst instance, observed observation) (deployment, upgradeResult) {
	req := observed.request()
	result := upgradeResult{passed: map[v2alpha1.UpgradeStep]upgrade.Result{}}
	accepted, running := r.checkBeforeHop(ctx, inst, req)
	if accepted.result.Stops() {
		return accepted, result
	}

	run := &upgradeRun{
		reconciler: r,
		inst:       inst,
		observed:   observed,
		running:    running,
		req:        req,
		deployed:   accepted,
		result:     result,
	}
	last, end := decision.RunUpgrade(run.actions(ctx))
	run.result.UpgradeResult = last

	deployed := run.deployed
	deployed.result.Check = cmp.Or(deployed.result.Check, accepted.result.Check)
	if last.Kind == decision.CompleteHop {
		deployed.result.Applied.Version = req.hop.Version
		deployed.result.Applied.GitLabVersion = cmp.Or(deployed.hop, req.hop).GitLabVersion
	}
	return deployed.endAt(end), run.result
}

// upgradeRun is the state that the actions of an upgrade share during one reconcile.
type upgradeRun struct {
	reconciler *Reconciler
	// inst is the instance as it was when the reconcile began.
	inst     instance
	observed observation
	// running holds the inputs of the chart version from which the hop starts.
	running plan.Inputs

	req deployRequest
	// seen is the observation on which the last decision is based.
	seen hopObservation
	// deployed is the result of the last apply.
	deployed deployment
	// stepJob is the Job of the current step. It is nil until the step is rendered.
	stepJob *unstructured.Unstructured
	// unchecked is the result of a preflight that needs no Job, because it cannot check anything.
	unchecked upgrade.Result
	result    upgradeResult
}

func (u *upgradeRun) actions(ctx context.Context) decision.UpgradeActions {
	return decision.UpgradeActions{
		Observe:   func(stepApplied bool) (decision.Observation, error) { return u.observe(ctx, stepApplied) },
		PatchJobs: func() { u.patchJobs(ctx) },
		Decided:   func(action decision.Action) { u.recordDecision(ctx, action) },
		DeleteJob: func(name string) error { return u.deleteJob(ctx, name) },
		StartPreparation: func(step v2alpha1.UpgradeStep) (outcome.Outcome, decision.Ending) {
			return u.startPreparation(ctx, step)
		},
		ApplyStep:    func() decision.Ending { return u.applyStepIfChanged(ctx) },
		StartJob:     func() decision.Ending { return u.startJob(ctx) },
		ApplyRunning: func(action decision.Action) decision.Ending { return u.applyRunning(ctx, action) },
	}
}

func (u *upgradeRun) observe(ctx context.Context, stepApplied bool) (decision.Observation, error) {
	var err error
	u.seen, err = u.reconciler.observer().observeHop(ctx, u.deployed.inst, hopQuery{
		observation:   u.observed,
		running:       u.running,
		stepApplied:   stepApplied,
		stepJob:       u.stepJob,
		completedJobs: u.deployed.status(u.req.finalVersion).CompletedJobs,
	})
	return u.seen.facts, err
}

func (u *upgradeRun) patchJobs(ctx context.Context) {
	u.reconciler.Engine.PatchJobs(ctx, u.seen.patches)
	if u.seen.needsRender {
		u.reconciler.Engine.Memory.ForceFullPass(u.inst.UID())
	}
}

// recordDecision logs an action, and notes the preflight and the backup that it counts as passed.
func (u *upgradeRun) recordDecision(ctx context.Context, action decision.Action) {
	logf.FromContext(ctx).V(1).Info("decided", "action", action.Kind, "version", u.req.hop.Version, "step", action.Upgrade.Step)

	for _, step := range action.Passed {
		u.result.passed[step] = *cmp.Or(u.seen.reports[step], &u.unchecked)
	}
	u.req.backup = u.result.backup(u.inst.Core)
}

func (u *upgradeRun) deleteJob(ctx context.Context, name string) error {
	return u.reconciler.Engine.DeleteJob(ctx, byName(u.seen.jobs, "Job", name))
}

func (u *upgradeRun) startPreparation(ctx context.Context, step v2alpha1.UpgradeStep) (outcome.Outcome, decision.Ending) {
	request := preparationRequest{step: step, target: u.req.target, workloads: u.seen.workloads}
	planned, err := u.reconciler.observer().planPreparation(ctx, u.deployed.inst, request)
	u.result.triedSecrets = cmp.Or(planned.secrets, u.result.triedSecrets) // They also mask the error.
	if err != nil {
		return nil, decision.ReadFailed(err)
	}

	if planned.unchecked != nil {
		u.unchecked = *planned.unchecked
	}
	if planned.job == nil {
		return planned.notStarted, decision.Gathering.End(outcome.Continue{})
	}
	return u.reconciler.startPreparation(ctx, u.inst, planned)
}

func (u *upgradeRun) applyStepIfChanged(ctx context.Context) decision.Ending {
	var unchanged bool
	u.deployed, unchanged = u.reconciler.resume(ctx, u.deployed.inst, u.req)
	if unchanged {
		return u.deployed.result.Ending
	}
	return u.applyStep(ctx)
}

func (u *upgradeRun) applyStep(ctx context.Context) decision.Ending {
	u.deployed, u.stepJob = u.reconciler.applyStep(ctx, u.deployed.inst, u.req)
	return u.deployed.result.Ending
}

func (u *upgradeRun) startJob(ctx context.Context) decision.Ending {
	if u.stepJob == nil {
		return u.applyStep(ctx) // The next decision comes back here.
	}

	upgrade.MarkSpec(u.stepJob, u.inst.Core.Spec)
	_, created := u.reconciler.createJob(ctx, u.inst, u.stepJob)
	return decision.Upgrading.End(created)
}

func (u *upgradeRun) applyRunning(ctx context.Context, action decision.Action) decision.Ending {
	u.deployed = u.reconciler.applyVersion(ctx, u.deployed.inst, u.req.whileWaiting(action, u.running, u.seen.jobs))
	return u.deployed.result.Ending
}

// checkBeforeHop stops if a hop that has not begun has no complete values, and stores a recovered version. It also returns the inputs of
// the running version.
func (r *Reconciler) checkBeforeHop(ctx context.Context, inst instance, req deployRequest) (deployment, plan.Inputs) {
	out := deployment{inst: inst}
	if !decision.Cancelable(&inst.Core.Status) {
		return out, plan.Inputs{}
	}
	if o := missingInput(inst, req); o.Stops() {
		return out.endAt(decision.Planning.End(o)), plan.Inputs{}
	}
	if inst.Recovered {
		prepared, _ := r.prepare(ctx, inst, req)
		out = r.storeRecovered(ctx, req, prepared)
		if out.result.Stops() {
			return out, plan.Inputs{}
		}
		out.result.Check = out.result.Check.OnlyWarnings(inst.Instance)
	}
	running, err := req.target.Inputs.At(r.Reviewer.Facts, inst.Core.Status.Version)
	if err != nil {
		running = req.target.Inputs.AtHop(plan.Hop{Version: inst.Core.Status.Version, Err: err}) // The hop does not need it.
	}
	return out, running
}

// whileWaiting is the request for the running version while an action keeps the hop from beginning.
func (req deployRequest) whileWaiting(action decision.Action, running plan.Inputs, jobs []*unstructured.Unstructured) deployRequest {
	req.target = release.NewWaitingTarget(running)
	req.upgradeable = upgradeableWhile(action)
	req.hop = nil
	// The Jobs that prepare hops stay for their logs until the upgrade ends or is canceled.
	for _, job := range jobs {
		if job.GetLabels()[upgrade.LabelPreparation] != "" {
			req.notPruned = append(req.notPruned, object.RefOf(job))
		}
	}
	return req
}

// upgradeableWhile is the outcome that Upgradeable reports for such an action.
func upgradeableWhile(action decision.Action) outcome.Outcome {
	if decision.JobRuns(action.Outcome) {
		return outcome.Continue{}
	}
	return action.Outcome
}

// applyStep renders and applies a step. It also returns the Job of the step, which it does not create.
func (r *Reconciler) applyStep(ctx context.Context, inst instance, req deployRequest) (out deployment, job *unstructured.Unstructured) {
	out, objects := r.render(ctx, inst, req)
	if !out.result.Stops() {
		out, job = r.deployStep(ctx, req, out, objects)
	}
	return out, job
}

// deployStep also removes the workloads that are no longer rendered. It applies a chart without migrations whole.
func (r *Reconciler) deployStep(ctx context.Context, req deployRequest, out deployment, objects rendered) (deployment, *unstructured.Unstructured) {
	attempt := upgrade.Attempt{
		Step:             req.hop.Step,
		Version:          req.hop.Version,
		Generation:       out.inst.Core.Generation,
		KeepWaitDeadline: objects.keepWaitDeadline,
	}
	job := upgrade.Split(objects.Objects).Job(attempt)
	if job == nil {
		objects.selection.Pick = upgrade.AtRest
		return r.deploy(ctx, req, out, objects), nil
	}
	live, err := r.observer().ListOwn(ctx, out.inst.Instance, nil, release.Deployments)
	if err != nil {
		return out.endAt(decision.Preparing.Fail(v2alpha1.ReasonDiscoveryFailed, err)), nil
	}

	out.hop = req.hop.DeepCopy()
	out.hop.GitLabVersion = objects.AppVersion
	objects.selection = release.Selection{
		Postponed: []object.Ref{object.RefOf(job)},
		Pick: func(all []*unstructured.Unstructured) []*unstructured.Unstructured {
			stepObjects := upgrade.Split(all).Objects(attempt.Step)
			return upgrade.NewHandover(all, live).WithServingServices(attempt.Step, stepObjects)
		},
	}
	out = r.deploy(ctx, req, out, objects)
	if out.result.Stops() {
		return out, nil
	}
	prune := release.PruneRequest{Target: req.target, Keep: release.RefsOf(objects.WithHooks()), Checkpoint: out.result.Checkpoint}
	if o := r.retireWorkloads(ctx, out.inst, attempt.Step, objects.Objects, prune); o.Stops() {
		r.Engine.Memory.ForceFullPass(out.inst.UID())
		return out.endAt(decision.Upgrading.End(o)), nil
	}
	r.guard().RecordRenderedClaims(ctx, out.inst, req.data, objects.Objects)
	return out, upgrade.Split(out.result.Applied.Rendered).Job(attempt)
}

func (r *Reconciler) createJob(ctx context.Context, inst instance, job *unstructured.Unstructured) (apply.ChangeSet, outcome.Outcome) {
	return r.Engine.ApplyObjects(ctx, inst.Owner, release.Rendering{Result: render.Result{Objects: []*unstructured.Unstructured{job}}})
}
