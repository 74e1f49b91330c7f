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

// answerTime is the part of a review's time that is kept for its answer.
const answerTime = 1500 * time.Millisecond

// UpgradeCheck compares the plan of one chart on the way with the running release.
type UpgradeCheck func(*Plan) []finding.Fault

// RenderPath renders the charts between the running version and the target, since real charts check
// their values in templates. It returns the errors that known does not have yet, and a warning that
// names the charts it could not render before the deadline of ctx. Every chart, that of the target
// too, has to pass the check of the upgrade.
func (p *Plan) RenderPath(
	ctx context.Context,
	tools chartcheck.Tools,
	known []finding.Fault,
	upgrade UpgradeCheck,
) []finding.Fault {
	if len(p.Path) == 0 {
		return nil
	}
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-answerTime))
		defer cancel()
	}

	out := upgrade(p)
	var unchecked []string
	for _, hop := range p.Path {
		if hop.Version == p.Target {
			continue
		}

		found, checked := p.renderHop(ctx, tools, hop, upgrade)
		if ctx.Err() != nil {
			tools.MarkUnfinished()
		}
		if !checked {
			unchecked = append(unchecked, hop.Version)
		}

		earlier := slices.Concat(known, out)
		for _, f := range found {
			if !slices.ContainsFunc(earlier, func(e finding.Fault) bool {
				return e.Code == f.Code && e.Field == f.Field
			}) {
				out = append(
					out,
					f.WithNote(fmt.Sprintf("the upgrade to %s goes through chart %s", p.Target, hop.Version)),
				)
			}
		}
	}

	if len(unchecked) > 0 {
		out = append(out, chartcheck.Fault(finding.Warning, finding.RenderSkipped, p.versionField(), fmt.Sprintf(
			"not rendered on the way to %s: chart %s", p.Target, strings.Join(unchecked, ", "))).
			WithNote("the operator renders every chart before the upgrade begins"))
	}

	return out
}

// renderHop returns the errors of one chart, and whether it came to a result.
func (p *Plan) renderHop(
	ctx context.Context,
	tools chartcheck.Tools,
	hop Hop,
	upgrade UpgradeCheck,
) (errs []finding.Fault, checked bool) {
	if hop.Chart == nil || ctx.Err() != nil {
		return nil, false
	}
	at, err := Compose(ctx, tools, p.AtHop(hop), Options{Render: true, Files: p.files})
	errs = finding.Verdict{Faults: slices.Concat(at.Faults, upgrade(&at))}.Errors()
	return errs, err == nil && (at.Rendered != nil || len(errs) > 0)
}

// Running returns the plan before the upgrade: that of the stored spec, if that is for the chart
// that runs, or else this chart with the values of the plan. Stored may be nil. Without the chart
// it has no render.
func (p *Plan) Running(ctx context.Context, tools chartcheck.Tools, facts Facts, stored *Plan) *Plan {
	hop := Hop{Version: p.Resource.running().Version}
	if stored != nil && stored.Rendered != nil && stored.Target == hop.Version {
		return stored
	}

	var err error
	if hop.Chart, hop.Err, err = open(facts, p.Resource, hop.Version); err != nil || hop.Chart == nil {
		return &Plan{}
	}

	running, err := compose(ctx, tools, p.AtHop(hop), Options{})
	if err != nil {
		return &Plan{}
	}

	running.render(ctx, tools) // Its faults are not those of the upgrade.
	return &running
}
