package gitlabcore

import (
	"context"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// holdValues ends the pass where the values came with a version that cannot be gone to. Running are the inputs of the one that is kept.
func (p *pass) holdValues(asked string, running plan.Inputs) outcome.Outcome {
	if running.Incomplete() && p.upgradeable.Stops() {
		return outcome.Continue{} // Nothing is applied, and what is held stays so.
	}
	if !p.upgradeable.Stops() || !p.Ran() || p.recovered {
		p.heldValues = nil
		return outcome.Continue{}
	}
	var o outcome.Outcome
	p.heldValues, o = decision.HoldValues(decision.Refusal{
		Core: p.core, Version: asked, Why: p.upgradeable, ValuesChanged: running.MergedDigest() != p.OldStatus.EffectiveValuesDigest,
	})
	if o.Stops() && !apimeta.IsStatusConditionTrue(p.OldStatus.Conditions, v2alpha1.ConditionInitialized) {
		p.Step = release.Planning
	}
	return o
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
