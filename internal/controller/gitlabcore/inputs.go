package gitlabcore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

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
			"%s; the instance runs this version, and drift is not corrected without its chart: put its archive into the folder of HELM_CHARTS", in.ChartErr)}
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

// finishHopFirst puts the hop that has begun before a later patch, unless that may take its place.
func (r *Reconciler) finishHopFirst(ctx context.Context, p *pass, in plan.Inputs) (plan.Inputs, error) {
	if len(in.Path) == 0 || !decision.ReplacesHop(&p.core.Status, []string{in.Path[0].Version}) {
		return in, nil
	}
	live, err := r.migrationJobs(ctx, p)
	if err != nil {
		return in, err
	}
	jobs := make([]decision.Job, len(live))
	for i, job := range live {
		result := r.Engine.JudgeJob(ctx, job)
		jobs[i] = decision.Job{
			Step: v2alpha1.UpgradeStep(job.GetLabels()[upgrade.LabelStep]), Version: upgrade.VersionOf(job), State: result.State, Evicted: result.Evicted,
		}
	}
	if decision.MayReplaceHop(p.core, in.Path[0].Version, jobs) {
		return in, nil
	}
	begun, err := in.At(r.Reviewer.Facts, p.core.Status.RanVersion())
	if err != nil {
		return in, err
	}
	in.Path = slices.Concat([]plan.Hop{{Version: begun.Target, Chart: begun.Chart, Err: begun.ChartErr}}, in.Path)
	return in, nil
}
