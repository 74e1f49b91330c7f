package chartcheck

import (
	"context"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// clockStep is the time between two simulated renders. It is chosen so that each part of a printed timestamp changes,
// from the year to the second.
const clockStep = 430*24*time.Hour + 2*time.Hour + 2*time.Minute + 2*time.Second

// Moment is the point in a release's life at which its chart is rendered. The zero value is the first install.
// The same values can render differently in an upgrade, because templates see the revision, the clock and live objects.
type Moment struct {
	// Revision is the Helm revision, which is above 1 for an upgrade.
	Revision int
	// Live holds the objects that Helm's lookup function finds.
	Live map[render.LookupKey]map[string]any
	// ClockOffset is added to the time that the templates see.
	ClockOffset time.Duration
	// Reused holds the values of the previous revision for "helm upgrade --reuse-values". It is nil otherwise.
	Reused map[string]any
}

// Next returns a moment with a later time and, for an upgrade, the next revision.
// Comparing the renders at both moments shows which fields change by themselves.
func (m Moment) Next() Moment {
	m.ClockOffset += clockStep
	if m.Revision > 1 {
		m.Revision++
	}

	return m
}

// withReused merges the new values over the reused values of the previous revision, if there are any.
func (m Moment) withReused(newValues map[string]any) map[string]any {
	if m.Reused == nil {
		return newValues
	}

	reusedLayer := values.Tree(values.FreeForm, "", m.Reused)
	newLayer := values.Tree(values.FreeForm, "", newValues)
	return values.Merge(reusedLayer, newLayer).Values()
}

// HookEvents returns the events, such as pre-upgrade, at which a hook runs. It leaves out the release's SkippedHooks.
func (r Release) HookEvents(hook render.Hook) []string {
	return slices.DeleteFunc(slices.Clone(hook.Events), func(event string) bool {
		return slices.Contains(r.SkippedHooks, event)
	})
}

// RenderFailureFaults converts the error of a failed render into findings.
// Unlike Render, it does not search for the values that cause the error, so it renders nothing.
func (r Release) RenderFailureFaults(tools Tools, renderErr error) []finding.Fault {
	problems := r.problems(tools, renderErr)

	faults := make([]finding.Fault, len(problems))
	for i, p := range problems {
		faults[i] = p.fault(r, values.Origin{Field: p.field})
	}

	return faults
}

// Refused validates the objects of a render, and returns only the errors, without the warnings.
func (r Release) Refused(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	faults := r.invalidObjects(ctx, tools, rendered)
	return slices.DeleteFunc(faults, func(fault finding.Fault) bool { return fault.Severity != finding.Error })
}
