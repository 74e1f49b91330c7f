package release

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// GatherAddOn asks for the facts of an add-on's plan and ends the pass where a dependency, the version or the chart does
// not let it go on. What is applied keeps running meanwhile. While a dependency is not available, a release whose spec is
// applied is repaired from what it was rendered from, and its conditions say what it waits for.
func GatherAddOn(ctx context.Context, p *Pass, facts plan.Facts, resource plan.Resource, settings derive.Settings) (plan.Inputs, outcome.Outcome) {
	if p.Suspended {
		return plan.Inputs{}, Suspension()
	}
	in, err := plan.Gather(ctx, facts, resource, settings)
	if err != nil {
		return plan.Inputs{}, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	p.NoteReferences(in)
	p.Step = Planning
	if in.Target != "" {
		p.NewStatus.TargetVersion = in.Target
	}
	p.Version = p.NewStatus.TargetVersion
	if m := resource.CheckDependencies(in); m.Outcome.Stops() {
		recorded, known := in.FromRecord()
		wait, waits := m.Outcome.(outcome.Wait)
		if !waits || !known || !p.HooksDone() {
			return in, m.Outcome
		}
		in, p.awaits = recorded, &wait
	}
	p.GitLabVersion = in.GitLabVersion()
	if reference, ok := errors.AsType[*version.ReferenceError](in.VersionErr); ok {
		return in, outcome.Wait{Reason: v2alpha1.ReasonVersionUnresolved, Message: reference.Error(), After: reconciler.Interval}
	}
	if in.VersionErr != nil {
		return in, outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: in.VersionErr.Error()}
	}
	if in.ChartErr != nil {
		return in, outcome.Refuse{Reason: v2alpha1.ReasonChartVersionUnavailable, Message: unavailable(in.ChartErr)}
	}
	return in, outcome.Continue{}
}

// unavailable lists the versions there are: an add-on's chart comes with the Operator and is never pulled.
func unavailable(err error) string {
	missing, ok := errors.AsType[*chart.NotFoundError](err)
	if !ok {
		return err.Error()
	}
	if len(missing.Available) == 0 {
		return fmt.Sprintf("chart %s %s not found; this operator has no version of it", missing.Ref.Name, missing.Ref.Version)
	}
	return fmt.Sprintf("chart %s %s not found; available: %s", missing.Ref.Name, missing.Ref.Version, strings.Join(missing.Available, ", "))
}
