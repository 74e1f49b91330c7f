package chartcheck

import (
	"context"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Moment is when in the life of a release its chart is rendered.
type Moment struct {
	// Revision is above 1 for an upgrade.
	Revision int
	// Live are the objects that lookup finds.
	Live        map[render.LookupKey]map[string]any
	ClockOffset time.Duration
	// Reused are the values of the previous revision, if they lie below the new ones as with helm
	// upgrade --reuse-values.
	Reused map[string]any
}

func (m Moment) withReused(own map[string]any) map[string]any {
	if m.Reused == nil {
		return own
	}
	return values.Merge(values.Tree(values.FreeForm, "", m.Reused), values.Tree(values.FreeForm, "", own)).Values()
}

// Next returns the moment of a later render. Every part of the date and time differs, and so does
// the revision of an upgrade.
func (m Moment) Next() Moment {
	const day = 24 * time.Hour
	m.ClockOffset += 430*day + 2*time.Hour + 2*time.Minute + 2*time.Second
	if m.Revision > 1 {
		m.Revision++
	}
	return m
}

// Events returns the events at which the applier runs a hook.
func (r Release) Events(hook render.Hook) []string {
	return slices.DeleteFunc(slices.Clone(hook.Events), func(event string) bool {
		return slices.Contains(r.SkippedHooks, event)
	})
}

// Failure returns the findings of a failed render, without a search for the values behind them.
func (r Release) Failure(tools Tools, err error) []finding.Fault {
	problems := r.problems(tools, err)
	out := make([]finding.Fault, len(problems))
	for i, p := range problems {
		out[i] = p.fault(r, values.Origin{Field: p.field})
	}
	return out
}

// Refused returns the errors in the objects of a render.
func (r Release) Refused(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	return slices.DeleteFunc(r.invalidObjects(ctx, tools, rendered), func(f finding.Fault) bool {
		return f.Severity != finding.Error
	})
}
