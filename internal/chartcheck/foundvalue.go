package chartcheck

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file finds out whose value a problem shows. A rule can compare two fields, and the API server then refuses the
// field that the user left alone: minReplicas: 12 makes the default maxReplicas: 10 invalid.

// foundText returns the value that the problem shows, without quotes.
func (p objectProblem) foundText() string {
	return strings.Trim(p.Found, `"`)
}

// isFoundIn reports whether the problem shows the cause's value or key, or an entry of that value.
func (p objectProblem) isFoundIn(causeValue any) bool {
	found := p.foundText()
	return lastKey(p.cause) == found || holdsText(causeValue, found)
}

// holdsText reports whether a value, or a key or scalar inside it, is the given text.
func holdsText(value any, text string) bool {
	switch collection := value.(type) {
	case map[string]any:
		for key, entry := range collection {
			if key == text || holdsText(entry, text) {
				return true
			}
		}
		return false
	case []any:
		return slices.ContainsFunc(collection, func(item any) bool { return holdsText(item, text) })
	default:
		return scalarText(value) == text
	}
}

// findDefault returns the path of the chart's default that the problem shows, or nil. That default has the field's
// value and last keys, lies in one of the maps around the cause, and is visible to the object's template.
func (r Release) findDefault(tools Tools, p objectProblem) values.Path {
	// The error is ignored, because CheckValues reports a chart that does not load.
	defaults, _ := tools.Schemas.Defaults(r.Chart)

	for depth := range slices.Backward(p.cause) {
		for start := range p.Path {
			path := slices.Concat(p.cause[:depth], p.Path[start:])
			_, isWritten := r.Effective.Lookup(path)
			text := scalarText(values.At(defaults, path...))
			if !isWritten && text != "" && text == p.foundText() && isVisibleTo(p.template, path) {
				return path
			}
		}
	}
	return nil
}

// isVisibleTo reports whether a template can read a value. The template "app/charts/worker/templates/hpa.yaml" reads
// only the globals and the values below "worker".
func isVisibleTo(template string, path values.Path) bool {
	chartFolder, _, _ := strings.Cut(template, "/templates/")
	subcharts := strings.Split(chartFolder, "/charts/")[1:]
	return slices.Contains(path, "global") || path.Within(subcharts)
}
