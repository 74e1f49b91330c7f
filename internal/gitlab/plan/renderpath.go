package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// timeReservedForResponse is the time before a request's deadline that renders must leave for the webhook's response.
const timeReservedForResponse = 1500 * time.Millisecond

// UpgradeCheck compares the plan for one step of an upgrade with the running release.
type UpgradeCheck func(*Plan) []finding.Fault

// RenderPath renders each chart between the running version and the target, so that an upgrade does not stop halfway.
// Checking the schemas is not enough, because charts also validate their values in templates.
//
// checkUpgrade runs on every chart, including the target. An error of an intermediate chart is left out if it is
// already reported. A final warning names the charts that could not be rendered before the deadline.
func (p *Plan) RenderPath(
	ctx context.Context,
	tools chartcheck.Tools,
	reported []finding.Fault,
	checkUpgrade UpgradeCheck,
) []finding.Fault {
	if len(p.Path) == 0 {
		return nil
	}

	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-timeReservedForResponse))
		defer cancel()
	}

	faults := checkUpgrade(p)
	var uncheckedVersions []string
	for _, step := range p.Path {
		if step.Version == p.Target {
			continue
		}

		stepErrors, checked := p.renderStep(ctx, tools, step, checkUpgrade)
		if ctx.Err() != nil {
			tools.MarkUnfinished()
		}
		if !checked {
			uncheckedVersions = append(uncheckedVersions, step.Version)
		}

		earlierFaults := slices.Concat(reported, faults)
		for _, fault := range stepErrors {
			if !hasSameCodeAndField(earlierFaults, fault) {
				note := fmt.Sprintf("the upgrade to %s goes through chart %s", p.Target, step.Version)
				faults = append(faults, fault.WithNote(note))
			}
		}
	}

	if len(uncheckedVersions) > 0 {
		faults = append(faults, p.uncheckedStepsFault(uncheckedVersions))
	}
	return faults
}

// renderStep renders one intermediate chart and returns its errors.
// checked is false if the chart was neither rendered nor refused, for example because time ran out.
func (p *Plan) renderStep(
	ctx context.Context,
	tools chartcheck.Tools,
	step Hop,
	checkUpgrade UpgradeCheck,
) (stepErrors []finding.Fault, checked bool) {
	if step.Chart == nil || ctx.Err() != nil {
		return nil, false
	}

	stepPlan, err := Compose(ctx, tools, p.AtHop(step), Options{Render: true, Files: p.files})
	if err != nil {
		return nil, false
	}

	stepErrors = stoppingErrors(slices.Concat(stepPlan.Faults, checkUpgrade(&stepPlan)))
	return stepErrors, stepPlan.Rendered != nil || len(stepErrors) > 0
}

func hasSameCodeAndField(faults []finding.Fault, wanted finding.Fault) bool {
	return slices.ContainsFunc(faults, func(fault finding.Fault) bool {
		return fault.Code == wanted.Code && fault.Field == wanted.Field
	})
}

func (p *Plan) uncheckedStepsFault(versions []string) finding.Fault {
	message := fmt.Sprintf("not rendered on the way to %s: chart %s", p.Target, strings.Join(versions, ", "))
	return chartcheck.Fault(finding.Warning, finding.RenderSkipped, p.versionField(), message).
		WithNote("the operator renders every chart before the upgrade begins")
}

// Running returns the plan of the release as it runs before the upgrade.
//
// That is the plan of the stored spec, which may be nil, if it was rendered with the running chart. Otherwise the
// running chart is rendered with the new values. The plan is empty if that chart is unavailable.
func (p *Plan) Running(ctx context.Context, tools chartcheck.Tools, facts Facts, stored *Plan) *Plan {
	runningVersion := p.Resource.running().Version
	if stored != nil && stored.Rendered != nil && stored.Target == runningVersion {
		return stored
	}

	runningChart, _, err := open(facts, p.Resource, runningVersion)
	if err != nil || runningChart == nil {
		return &Plan{}
	}

	inputs := p.AtHop(Hop{Version: runningVersion, Chart: runningChart})
	runningPlan, err := compose(ctx, tools, inputs, Options{})
	if err != nil {
		return &Plan{}
	}

	runningPlan.render(ctx, tools) // The running chart's findings are dropped, because the upgrade does not cause them.
	return &runningPlan
}
