// Package addon has the phases that the reconcilers of Siphon and Orbit share.
package addon

import (
	"cmp"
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

// Observation is everything that the reconcile of an add-on reads before it changes anything.
type Observation struct {
	// Ending stops if a dependency, the version or the chart is not available. The release keeps running meanwhile.
	decision.Ending
	Instance release.Instance
	Target   release.Target

	// gathered are the inputs as they are now, nil if they were not read.
	gathered *plan.Inputs
	// awaits is the wait for a dependency, during which Target has the inputs of the last apply, so
	// that drift is corrected.
	awaits outcome.Outcome
}

// Observe reads the inputs of an add-on.
func Observe(ctx context.Context, reviewer *admit.Reviewer, inst release.Instance, resource plan.Resource) Observation {
	if inst.Suspended() {
		return Observation{Instance: inst, Ending: release.Suspension()}
	}

	gathered, err := plan.Gather(ctx, reviewer.Facts, resource, reviewer.Settings)
	if err != nil {
		return Observation{Instance: inst, Ending: decision.ReadFailed(err)}
	}

	out := Observation{Instance: inst, gathered: &gathered}
	in := gathered
	if o := resource.CheckDependencies(in).Outcome; o.Stops() {
		recorded, known := in.FromRecord()
		if _, waits := o.(outcome.Wait); !waits || !known || !inst.HooksDone(out.targetVersion()) {
			out.Ending = decision.Planning.End(o)
			return out
		}
		in = recorded
		out.awaits = o
	}

	out.Ending = decision.Planning.End(checkVersion(in))
	if !out.Stops() {
		out.Target = release.NewTarget(in, "")
	}

	return out
}

func (o Observation) targetVersion() string {
	if o.gathered != nil && o.gathered.Target != "" {
		return o.gathered.Target
	}
	return o.Instance.OldStatus.TargetVersion
}

func checkVersion(in plan.Inputs) outcome.Outcome {
	if reference, ok := errors.AsType[*version.ReferenceError](in.VersionErr); ok {
		return outcome.Wait{
			Reason:  v2alpha1.ReasonVersionUnresolved,
			Message: reference.Error(),
			After:   reconciler.Interval,
		}
	}
	if in.VersionErr != nil {
		return outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: in.VersionErr.Error()}
	}
	if in.ChartErr != nil {
		return outcome.Refuse{Reason: v2alpha1.ReasonChartVersionUnavailable, Message: unavailable(in.ChartErr)}
	}

	return outcome.Continue{}
}

// unavailable lists the versions there are: an add-on's chart comes with the Operator and is never pulled.
func unavailable(err error) string {
	missing, ok := errors.AsType[*chart.NotFoundError](err)
	if !ok {
		return err.Error()
	}
	if len(missing.Available) == 0 {
		return fmt.Sprintf(
			"chart %s %s not found; this operator has no version of it",
			missing.Ref.Name,
			missing.Ref.Version,
		)
	}
	return fmt.Sprintf(
		"chart %s %s not found; available: %s",
		missing.Ref.Name,
		missing.Ref.Version,
		strings.Join(missing.Available, ", "),
	)
}

// Review makes the plan and checks it. Never lists the codes that stop even a release that runs.
func Review(
	ctx context.Context,
	reader release.Reader,
	reviewer *admit.Reviewer,
	observed Observation,
	never ...finding.Code,
) (admit.Review, release.Result) {
	inst := observed.Instance
	baseline := reader.Baseline(inst, reviewer.Facts)
	review, err := reviewer.Review(ctx, admit.Request{Inputs: &observed.Target.Inputs, Baseline: baseline})
	if err != nil {
		return review, release.Result{Ending: decision.Planning.Fail(v2alpha1.ReasonRenderFailed, err)}
	}
	if o := review.Hold(ctx, baseline); o.Stops() {
		return review, release.Result{Ending: decision.Planning.End(o)}
	}

	o := review.Outcome(inst.Ran(), append(inst.CheckPolicies(review.Plan, ""), never...)...)
	check := release.NewCheck(inst, release.CheckRequest{
		Target:  observed.Target,
		Plan:    review.Plan,
		Verdict: review.Verdict,
		Outcome: o,
	})
	return review, release.Result{Ending: decision.Planning.End(o), Check: check}
}

// Deploy runs the hooks of a prepared rendering and applies it. It adds the results to those of Review and Prepare.
func Deploy(
	ctx context.Context,
	engine *release.Engine,
	observed Observation,
	rendering release.Rendering,
	out release.Result,
) release.Result {
	inst := observed.Instance
	out.Ending = decision.RunDeployment(decision.DeploymentActions{
		RunHooks: func() (end decision.Ending) {
			out.Hooks, end = engine.RunHooks(ctx, inst, release.HooksRequest{
				Target:    observed.Target,
				Rendering: rendering,
				Check:     *out.Check,
			})
			return end
		},
		RecordAttempt: func() (end decision.Ending) {
			out.Checkpoint, end = engine.RecordAttempt(ctx, inst, release.AttemptRequest{
				Target:     observed.Target,
				Rendering:  rendering,
				Checkpoint: out.Checkpoint,
			})
			return end
		},
		Apply: func() (end decision.Ending) {
			out.Applied, end = engine.Apply(ctx, inst, release.ApplyRequest{
				Target:     observed.Target,
				Rendering:  rendering,
				Check:      *out.Check,
				Hooks:      out.Hooks,
				Checkpoint: out.Checkpoint,
			})
			return end
		},
	})
	return out
}

// Inspect returns the evidence for the status of an add-on.
func Inspect(ctx context.Context, reader release.Reader, observed Observation, result release.Result) release.Evidence {
	if result.Stage == decision.CheckingWorkloads { // This also holds if no object depends on the version of GitLab.
		result.Applied.GitLabVersion = cmp.Or(observed.Target.Inputs.GitLabVersion(), result.Applied.GitLabVersion)
	}
	if observed.awaits != nil {
		if failure, failed := result.Outcome.(outcome.Fail); failed {
			logf.FromContext(ctx).
				Error(failure.Err, "cannot correct drift on the release while a dependency is not available")
		}
		result.Ending = decision.Planning.End(observed.awaits)
	}

	return release.Evidence{
		Result:        result,
		Inputs:        observed.gathered,
		TargetVersion: observed.targetVersion(),
		Inspection:    reader.Inspect(ctx, observed.Instance, result, nil),
	}
}

// Status is release.Status with the messages of Ready and Initialized that both add-ons have.
func Status(inst release.Instance, evidence release.Evidence, report release.Report) v2alpha1.ReleaseStatus {
	next := evidence.Result.Progress(inst)
	report.Ready = fmt.Sprintf(
		"%s chart %s runs beside GitLab %s",
		inst.Owner.GVK.Kind,
		next.Version,
		next.GitLabVersion,
	)
	report.Initialized = fmt.Sprintf("chart %s is rendered", evidence.TargetVersion)
	return release.Status(inst, evidence, report)
}
