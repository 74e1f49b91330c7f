package chartcheck

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// OmittedField is an optional field of a resource that the user has not set, and that the chart may need.
// For example, GitLab's chart rejects its values if object storage is not configured. The chart's message is about
// chart values, but the finding should point to the field spec.objectStorage.
type OmittedField struct {
	// Field is the path of the field in the resource.
	Field string
	// Example holds chart values such as the field would produce. Trial renders use them in place of the field.
	Example map[string]any
}

// withoutOmissions reports each omitted field that the chart needs, and returns the problems that have other causes.
// A field is needed if a problem disappears with the examples of all fields, and returns without this field's example.
// The list of problems must not be empty.
func (t *trace) withoutOmissions(ctx context.Context, problems []problem) []problem {
	omitted := t.release.Omitted
	hasChartMessage := problems[0].said != ""
	if len(omitted) == 0 || !hasChartMessage {
		return problems
	}

	errWithAllFields := t.renderWithExamples(ctx, omitted)
	isResolved := func(p problem) bool { return !p.shows(render.Result{}, errWithAllFields) }

	for i, field := range omitted {
		if !slices.ContainsFunc(problems, isResolved) {
			break
		}

		// If only one field is omitted, the original render already shows the problems without it.
		needsField := isResolved
		if len(omitted) > 1 {
			otherFields := slices.Concat(omitted[:i], omitted[i+1:])
			errWithoutField := t.renderWithExamples(ctx, otherFields)
			needsField = func(p problem) bool { return isResolved(p) && repeats(errWithoutField, p.said) }
		}

		// A field is reported once, however many problems it causes.
		if first := slices.IndexFunc(problems, needsField); first >= 0 {
			t.reportOmission(field, problems[first])
			problems = slices.DeleteFunc(problems, needsField)
		}
	}

	return problems
}

// reportOmission adds a finding at an omitted field.
// Later trial renders include the field's example, so that they get past this problem.
func (t *trace) reportOmission(field OmittedField, rejection problem) {
	rejection.text = "is not set, and the chart needs it: " + rejection.text
	t.faults = append(t.faults, rejection.fault(t.release, values.Origin{Field: field.Field}))
	t.assumed = append(t.assumed, field)
}

// renderWithExamples renders the chart as if the fields were set, and returns only the error.
func (t *trace) renderWithExamples(ctx context.Context, fields []OmittedField) error {
	request := t.release.Request()
	request.Values = withExamples(request.Values, fields)

	_, err := t.tools.Renderer.Render(ctx, request)
	return err
}

// withExamples merges the examples of the fields over the chart values.
func withExamples(chartValues map[string]any, fields []OmittedField) map[string]any {
	for _, field := range fields {
		chartValues = values.MergePatch(chartValues, field.Example)
	}

	return chartValues
}
