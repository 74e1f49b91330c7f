package plan

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// hopFaults returns what only the charts between the running version and the target refuse, each field once: without it, an upgrade
// would stop half way. What merely deserves a warning there is left out, since the upgrade passes by.
func (p *Plan) hopFaults(ctx context.Context, tools chartcheck.Tools) ([]finding.Fault, error) {
	if len(p.Path) == 0 {
		return nil, nil
	}
	limited, cancel := shareOf(ctx)
	defer cancel()
	told := map[string]bool{}
	unsaid(told, slices.Concat(p.Rules(nil), p.Faults))
	var out []finding.Fault
	for _, hop := range p.Path {
		if hop.Chart == nil || hop.Version == p.Target {
			continue
		}
		in := p.AtHop(hop)
		at, err := compose(limited, tools, in, Options{})
		switch {
		case ctx.Err() == nil && limited.Err() != nil:
			return out, nil // The reconciler checks the others before it applies them.
		case err != nil:
			return nil, err
		}
		// The chart says of a field that is too new for it what its rule says, in other words.
		for _, f := range slices.Concat(unsaid(told, in.Rules(nil)), unsaid(told, at.Faults)) {
			out = append(out, p.passing(f))
		}
	}
	return out, nil
}

// shareOf leaves most of the time of a review to the rest of the check: a path may have many charts.
func shareOf(ctx context.Context) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok {
		return context.WithTimeout(ctx, time.Until(deadline)/4)
	}
	return context.WithCancel(ctx)
}

// unsaid returns the errors at fields that nothing was told of yet, and adds these.
func unsaid(told map[string]bool, faults []finding.Fault) []finding.Fault {
	errors := slices.DeleteFunc(stoppingErrors(faults), func(f finding.Fault) bool { return told[f.Field] })
	for _, f := range errors {
		told[f.Field] = true
	}
	return errors
}

// stoppingErrors returns the errors with which an upgrade cannot pass through a chart. It can with a preventive error.
func stoppingErrors(faults []finding.Fault) []finding.Fault {
	return slices.DeleteFunc(finding.Verdict{Faults: faults}.Errors(), finding.Fault.IsPreventiveError)
}

// passing says why a chart matters that is not the target, and what to do about a value that the target accepts.
func (p *Plan) passing(f finding.Fault) finding.Fault {
	f = f.WithNote(fmt.Sprintf("the upgrade to %s goes through this chart", p.Target))
	if f.Code == finding.ChartFault || f.Value == finding.Absent {
		return f
	}

	// The target accepts the value, so this comes before a guess at its spelling.
	return f.WithoutFixes().
		Advise(fmt.Sprintf("remove or change this value until %s runs", p.Target)).
		WithFix(f.AllFixes()...)
}
