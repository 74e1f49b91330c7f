// Package addon implements the reconcile phases that Siphon and Orbit share. Both are add-ons: Helm charts
// that run beside a GitLab instance and depend on it.
//
// A reconciler calls Observe, then Review and Deploy if the release has changed, and finally Inspect and Status.
package addon

import (
	"context"
	"errors"
	"fmt"
	"strings"

	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Observation is everything that the reconcile of an add-on reads before it changes the release.
type Observation struct {
	// Ending stops the reconcile if the resource is suspended, or if a dependency, the version or the chart
	// is not available. The release keeps running meanwhile.
	decision.Ending
	Instance release.Instance
	// Target is the chart version to apply. It is set only if Ending does not stop the reconcile.
	Target release.Target

	// currentInputs is nil if the inputs were not read.
	currentInputs *plan.Inputs
	// dependencyWait is set while an applied release waits for a dependency. Target then holds the inputs
	// of the last apply, so that drift is still corrected.
	dependencyWait outcome.Outcome
}

// Observe reads the inputs of an add-on, and checks that its dependencies and its chart are available.
func Observe(ctx context.Context, reviewer *admit.Reviewer, inst release.Instance, resource plan.Resource) Observation {
	if inst.Suspended() {
		return Observation{Instance: inst, Ending: release.Suspension()}
	}

	current, err := plan.Gather(ctx, reviewer.Facts, resource, reviewer.Settings)
	if err != nil {
		return Observation{Instance: inst, Ending: decision.ReadFailed(err)}
	}

	observed := Observation{Instance: inst, currentInputs: &current}
	inputs := current

	if dependencies := resource.CheckDependencies(current).Outcome; dependencies.Stops() {
		_, isTemporary := dependencies.(outcome.Wait)
		recorded, hasRecord := current.FromRecord()
		canCorrectDrift := isTemporary && hasRecord && inst.HooksDone(observed.targetVersion())
		if !canCorrectDrift {
			observed.Ending = decision.Planning.End(dependencies)
			return observed
		}

		inputs = recorded
		observed.dependencyWait = dependencies
	}

	observed.Ending = decision.Planning.End(checkVersion(inputs))
	if !observed.Stops() {
		observed.Target = release.NewTarget(inputs, "")
	}

	return observed
}

// targetVersion returns the chart version that the spec selects, or the previous target if that is unknown.
func (o Observation) targetVersion() string {
	if o.currentInputs != nil && o.currentInputs.Target != "" {
		return o.currentInputs.Target
	}
	return o.Instance.OldStatus.TargetVersion
}

// checkVersion checks that the spec resolves to a chart that the operator has. Only versionRef is worth
// waiting for, because the charts of add-ons ship with the operator and are never pulled.
func checkVersion(inputs plan.Inputs) outcome.Outcome {
	if referenceErr, ok := errors.AsType[*version.ReferenceError](inputs.VersionErr); ok {
		return outcome.Wait{
			Reason:  v2alpha1.ReasonVersionUnresolved,
			Message: referenceErr.Error(),
			After:   reconciler.Interval,
		}
	}
	if inputs.VersionErr != nil {
		return outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: inputs.VersionErr.Error()}
	}
	if inputs.ChartErr != nil {
		message := describeChartError(inputs.ChartErr)
		return outcome.Refuse{Reason: v2alpha1.ReasonChartVersionUnavailable, Message: message}
	}

	return outcome.Continue{}
}

// describeChartError explains why a chart cannot be opened. For an unknown version, it lists the alternatives.
func describeChartError(err error) string {
	notFound, ok := errors.AsType[*chart.NotFoundError](err)
	if !ok {
		return err.Error()
	}

	ref := notFound.Ref
	if len(notFound.Available) == 0 {
		return fmt.Sprintf("chart %s %s not found; this operator has no version of it", ref.Name, ref.Version)
	}

	available := strings.Join(notFound.Available, ", ")
	return fmt.Sprintf("chart %s %s not found; available: %s", ref.Name, ref.Version, available)
}

// Review renders the chart and runs the admission checks on it. A running release tolerates some errors,
// but never an error whose code is in alwaysBlocking.
func Review(
	ctx context.Context,
	reader release.Reader,
	reviewer *admit.Reviewer,
	observed Observation,
	alwaysBlocking ...finding.Code,
) (admit.Review, release.Result) {
	inst := observed.Instance
	baseline := reader.Baseline(inst, reviewer.Facts)

	review, err := reviewer.Review(ctx, admit.Request{Inputs: &observed.Target.Inputs, Baseline: baseline})
	if err != nil {
		return review, release.Result{Ending: decision.Planning.Fail(v2alpha1.ReasonRenderFailed, err)}
	}

	decided := review.Decide(ctx, admit.Terms{
		Last:           baseline,
		HasRun:         inst.Ran(),
		AlwaysBlocking: append(inst.CheckPolicies(review.Plan, ""), alwaysBlocking...),
	})
	result := release.Result{Ending: decision.Planning.End(decided.Outcome)}
	if decided.KeepsRunningRelease {
		return review, result
	}

	result.Check = release.NewCheck(inst, release.CheckRequest{
		Target:  observed.Target,
		Plan:    review.Plan,
		Verdict: review.Verdict,
		Outcome: decided.Outcome,
	})
	return review, result
}

// Deploy runs the hooks, records the attempt and applies a rendering, until one of these steps has to
// wait or fails. It takes the result of Review and Engine.Prepare, and adds the result of each step.
func Deploy(
	ctx context.Context,
	engine *release.Engine,
	observed Observation,
	rendering release.Rendering,
	result release.Result,
) release.Result {
	actions := decision.DeploymentActions{
		RunHooks: func() (ending decision.Ending) {
			req := release.HooksRequest{Target: observed.Target, Rendering: rendering, Check: *result.Check}
			result.Hooks, ending = engine.RunHooks(ctx, observed.Instance, req)
			return ending
		},
		RecordAttempt: func() (ending decision.Ending) {
			req := release.AttemptRequest{Target: observed.Target, Rendering: rendering, Checkpoint: result.Checkpoint}
			result.Checkpoint, ending = engine.RecordAttempt(ctx, observed.Instance, req)
			return ending
		},
		Apply: func() (ending decision.Ending) {
			req := release.ApplyRequest{
				Target:     observed.Target,
				Rendering:  rendering,
				Check:      *result.Check,
				Hooks:      result.Hooks,
				Checkpoint: result.Checkpoint,
			}
			result.Applied, ending = engine.Apply(ctx, observed.Instance, req)
			return ending
		},
	}

	result.Ending = decision.RunDeployment(actions)
	return result
}

// Inspect reads the state of an add-on after the reconcile's changes, and returns the input for Status.
func Inspect(ctx context.Context, reader release.Reader, observed Observation, result release.Result) release.Evidence {
	// A fully applied add-on reports the version of its GitLab, even if none of its objects depends on it.
	if result.Stage == decision.CheckingWorkloads {
		if gitlabVersion := observed.Target.Inputs.GitLabVersion(); gitlabVersion != "" {
			result.Applied.GitLabVersion = gitlabVersion
		}
	}

	// The status reports the missing dependency, so a failed drift correction is only logged.
	if observed.dependencyWait != nil {
		if failure, failed := result.Outcome.(outcome.Fail); failed {
			log := logf.FromContext(ctx)
			log.Error(failure.Err, "cannot correct drift on the release while a dependency is not available")
		}
		result.Ending = decision.Planning.End(observed.dependencyWait)
	}

	return release.Evidence{
		Result:        result,
		Inputs:        observed.currentInputs,
		TargetVersion: observed.targetVersion(),
		Inspection:    reader.Inspect(ctx, observed.Instance, result, nil),
	}
}

// Status computes the status of an add-on, with the Ready and Initialized messages that both kinds share.
func Status(inst release.Instance, evidence release.Evidence, report release.Report) v2alpha1.ReleaseStatus {
	kind := inst.Owner.GVK.Kind
	progress := evidence.Result.Progress(inst)

	report.Ready = fmt.Sprintf("%s chart %s runs beside GitLab %s", kind, progress.Version, progress.GitLabVersion)
	report.Initialized = fmt.Sprintf("chart %s is rendered", evidence.TargetVersion)

	return release.Status(inst, evidence, report)
}
