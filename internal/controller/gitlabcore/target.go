package gitlabcore

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// pullInterval is how often a reconcile checks whether a chart has been pulled.
const pullInterval = 2 * time.Second

// target is the chart version that an instance is heading for, and the upgrade path to it. A path can
// have several hops, each of which upgrades from one chart version to the next.
type target struct {
	// requested holds the inputs of the version that the spec selects. It is nil if they were not read.
	requested *plan.Inputs
	// upgradeable says whether the instance can move to the requested version. It is nil if that is unknown.
	upgradeable outcome.Outcome
	// version is the requested version, or the fallback version if the request cannot be deployed.
	version string
	// rejectedVersion is the requested version if the preflight has refused it.
	rejectedVersion string
	// path lists the chart versions of the remaining hops. It is empty if no upgrade is needed.
	path []string
	// inputs belong to the chart that this reconcile works on, which is the first on the path if there is one.
	inputs plan.Inputs
	// triedSecrets masks the secrets of the preflight's trial renders. It is nil if there were none.
	triedSecrets *values.Redactor
	// warnings are those of the requested chart. They are nil if the preflight has not reviewed it.
	warnings *condition.Warnings
	// removedServer is the Service of a server with data that the first hop deletes, or "".
	removedServer string
	// edit is the examination of values that the running chart has not got. It is zero if there are none.
	edit examinedEdit
	// jobPatches stop the sidecars of succeeded migration Jobs. The reconciler sends them later.
	jobPatches []release.JobPatch
}

// requestedVersion returns the chart version that the spec selects, or "" if it is unknown.
func (t target) requestedVersion() string {
	if t.requested == nil {
		return ""
	}
	return t.requested.Target
}

// resolveRequestedVersion reads the inputs of the version in the spec, and finds out whether the instance
// can move to it.
func (ob observer) resolveRequestedVersion(ctx context.Context, inst instance) (target, decision.Ending) {
	inputs, err := plan.Gather(ctx, ob.reviewer.Facts, plan.OfGitLabCore(inst.Core), ob.reviewer.Settings)
	if err != nil {
		return target{}, decision.ReadFailed(err)
	}

	goal := target{requested: &inputs, inputs: inputs, upgradeable: ob.checkVersion(inputs)}

	// No chart can be tried with incomplete values. The reconcile then stops later, at missingInput.
	needsPreflight := len(inputs.Path) > 0 && !goal.upgradeable.Stops()
	if needsPreflight && inputs.Incomplete() && inst.Core.Status.RejectedVersion == inputs.Target {
		goal.upgradeable = rejected(inputs.Target, "it cannot be checked while a source of values is missing")
	}
	if needsPreflight && !inputs.Incomplete() {
		history, err := plan.ReadHistory(ctx, ob.reviewer.Facts, inst.Core)
		if err != nil {
			goal.upgradeable = nil
			return goal, decision.ReadFailed(err)
		}

		goal.upgradeable = admit.Refusal(inputs.GitLabVersionFaults(history.Migrated))
		if !goal.upgradeable.Stops() {
			secrets, tried := ob.preflight(ctx, inst, inputs)
			goal.triedSecrets, goal.upgradeable, goal.warnings = secrets, tried.outcome, tried.warnings
			goal.removedServer = tried.removedServer
		}

		// An upgrade that waits, or is between two hops, keeps its target instead of falling back to the running chart.
		_, preflightPending := goal.upgradeable.(outcome.Wait)
		if preflightPending && inst.Core.Status.Upgrade != nil {
			return goal, decision.Gathering.End(goal.upgradeable)
		}
	}

	var examined outcome.Outcome
	if goal.edit, examined = ob.examineEdit(ctx, inst, inputs); examined.Stops() {
		goal.upgradeable = examined
		return goal, decision.Gathering.End(examined)
	}

	if inst.Recovered && goal.upgradeable.Stops() {
		return goal, ob.checkRecoveredFallback(ctx, inst, goal)
	}

	return goal, decision.Ending{}
}

// checkVersion checks that the spec resolves to a chart version, that this version is not a downgrade,
// and that every chart on the upgrade path is on disk.
func (ob observer) checkVersion(inputs plan.Inputs) outcome.Outcome {
	if inputs.VersionErr != nil {
		return versionErrorOutcome(inputs.VersionErr)
	}
	if inputs.ChartErr != nil {
		return chartErrorOutcome(inputs.ChartErr)
	}
	if transition := ob.reviewer.Transition(inputs.Resource, inputs.Target); transition.Stops() {
		return transition
	}
	if inputs.PathErr != nil {
		return outcome.Refuse{Reason: v2alpha1.ReasonUpgradePathBroken, Message: inputs.PathErr.Error()}
	}

	for _, hop := range inputs.Path {
		if hop.Err != nil {
			return chartErrorOutcome(hop.Err)
		}
	}

	return outcome.Continue{}
}

// versionErrorOutcome waits for the chart repository or for versionRef, and refuses any other error.
func versionErrorOutcome(err error) outcome.Outcome {
	message := err.Error()
	if _, ok := errors.AsType[*chart.IndexError](err); ok {
		return outcome.Wait{Reason: v2alpha1.ReasonRepositoryUnreachable, Message: message, After: reconciler.Interval}
	}
	if _, ok := errors.AsType[*version.ReferenceError](err); ok {
		return outcome.Wait{Reason: v2alpha1.ReasonVersionUnresolved, Message: message, After: reconciler.Interval}
	}
	return outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: message}
}

// chartErrorOutcome waits for a chart that can be pulled from a repository, and refuses any other error.
func chartErrorOutcome(err error) outcome.Outcome {
	pull, canBePulled := errors.AsType[*chart.PendingError](err)
	if !canBePulled {
		return outcome.Refuse{Reason: v2alpha1.ReasonChartUnavailable, Message: err.Error()}
	}
	if pull.Err != nil {
		return outcome.Wait{Reason: v2alpha1.ReasonChartPullFailed, Message: err.Error(), After: reconciler.Interval}
	}
	return outcome.Wait{Reason: v2alpha1.ReasonChartPulling, Message: err.Error(), After: pullInterval}
}

// findPath completes a target with the version to reach and the hops on the way. A running instance that
// cannot move to the requested version gets its fallback version instead.
func (ob observer) findPath(ctx context.Context, inst instance, goal target) (target, decision.Ending) {
	inputs := goal.inputs
	goal.inputs = plan.Inputs{} // After an error, there is no chart to work on.

	if goal.upgradeable.Stops() && inst.Core.Status.RanVersion() != "" {
		fallback, err := inputs.At(ob.reviewer.Facts, fallbackVersion(inst.Core, inputs))
		if err != nil {
			return goal, decision.Gathering.Fail(v2alpha1.ReasonChartUnavailable, err)
		}
		inputs = fallback
	}

	// No chart can be tried with incomplete values, so its rejection still stands.
	staysRejected := inputs.Incomplete() && goal.rejectedVersion == goal.requestedVersion()
	goal.rejectedVersion = ""
	if staysRejected || decision.IsRejection(goal.upgradeable) {
		goal.rejectedVersion = goal.requestedVersion()
	}

	hops, jobPatches, err := ob.withUnfinishedHop(ctx, inst, inputs)
	goal.jobPatches = jobPatches // Sidecars are stopped even after an error.
	if err != nil {
		return goal, decision.ReadFailed(err)
	}
	inputs.Path = hops

	goal.version = inputs.Target
	for _, hop := range hops {
		goal.path = append(goal.path, hop.Version)
	}

	goal.inputs = inputs
	if len(hops) > 0 {
		goal.inputs = inputs.AtHop(hops[0])
	}

	return goal, decision.Ending{}
}

// fallbackVersion returns the version to use when the requested version is unavailable. That is the running
// version, except that an upgrade keeps its target while spec.version cannot be resolved.
func fallbackVersion(core *v2alpha1.GitLabCore, inputs plan.Inputs) string {
	if inputs.VersionErr != nil && core.Status.Upgrading() {
		return core.Status.TargetVersion
	}
	return core.Status.RanVersion()
}

// withUnfinishedHop returns the upgrade path, and puts an unfinished hop before a later patch release.
// If 10.4.1 is requested during the hop to 10.4.0, that hop finishes first, unless its migration has
// failed or the user has asked to replace it.
func (ob observer) withUnfinishedHop(
	ctx context.Context, inst instance, inputs plan.Inputs,
) ([]plan.Hop, []release.JobPatch, error) {
	hops := inputs.Path
	if len(hops) == 0 || !decision.ReplacesHop(&inst.Core.Status, []string{hops[0].Version}) {
		return hops, nil, nil
	}

	liveJobs, err := ob.listMigrationJobs(ctx, inst)
	if err != nil {
		return nil, nil, err
	}

	jobs := make([]decision.Job, len(liveJobs))
	jobPatches := make([]release.JobPatch, len(liveJobs))
	for i, live := range liveJobs {
		jobs[i], jobPatches[i] = ob.readMigrationState(ctx, inst, live)
	}
	if decision.MayReplaceHop(inst.Core, hops[0].Version, jobs) {
		return hops, jobPatches, nil
	}

	current, err := inputs.At(ob.reviewer.Facts, inst.Core.Status.RanVersion())
	if err != nil {
		return nil, jobPatches, err
	}

	unfinished := plan.Hop{Version: current.Target, Chart: current.Chart, Err: current.ChartErr}
	return slices.Concat([]plan.Hop{unfinished}, hops), jobPatches, nil
}
