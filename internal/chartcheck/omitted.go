package chartcheck

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// OmittedField is a field that a resource does not set, with an example of the chart values that it would give.
type OmittedField struct {
	Field   string
	Example map[string]any
}

// withoutOmissions adds what a chart refuses only for want of an omitted field, once for each
// field, and returns the other problems.
func (t *trace) withoutOmissions(ctx context.Context, problems []problem) []problem {
	omitted := t.release.Omitted
	if len(omitted) == 0 || problems[0].said == "" {
		return problems
	}

	withAll := t.renderWith(ctx, omitted)
	isResolved := func(one problem) bool { return !one.shows(render.Result{}, withAll) }
	for i, field := range omitted {
		if !slices.ContainsFunc(problems, isResolved) {
			break
		}

		needsField := isResolved
		if len(omitted) > 1 {
			withOthers := t.renderWith(ctx, slices.Concat(omitted[:i], omitted[i+1:]))
			needsField = func(one problem) bool { return isResolved(one) && repeats(withOthers, one.said) }
		}

		first := slices.IndexFunc(problems, needsField)
		if first < 0 {
			continue
		}

		one := problems[first]
		one.text = "is not set, and the chart needs it: " + one.text
		t.faults = append(t.faults, one.fault(t.release, values.Origin{Field: field.Field}))
		t.assumed = append(t.assumed, field)
		problems = slices.DeleteFunc(problems, needsField)
	}

	return problems
}

// renderWith returns why the chart does not render if some omitted fields are set, or nil.
func (t *trace) renderWith(ctx context.Context, fields []OmittedField) error {
	request := t.release.Request()
	request.Values = withExamples(request.Values, fields)
	_, err := t.tools.Renderer.Render(ctx, request)
	return err
}

func withExamples(tree map[string]any, fields []OmittedField) map[string]any {
	for _, field := range fields {
		tree = values.MergePatch(tree, field.Example)
	}
	return tree
}
