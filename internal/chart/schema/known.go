package schema

import (
	"slices"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// known holds the values that a chart declares. The user's values are compared with it to find unknown keys.
type known struct {
	// defaults are the default values of the chart and of all its subcharts, enabled or not.
	// A key that only Chart.yaml names, such as the condition of a dependency, is present with a null value.
	defaults map[string]any
	// globals are the global defaults of all charts together, since a global value reaches every chart.
	globals map[string]any
}

// newKnown collects the declared values of a chart and its subcharts.
func newKnown(chartPlan *plan) *known {
	defaults := chartPlan.root.defaults()

	// Helm itself reads conditions and tags, so they are valid keys even without a default.
	for _, condition := range chartPlan.projection.conditions {
		if _, hasDefault := values.Lookup(defaults, condition); !hasDefault {
			declareKey(defaults, condition)
		}
	}
	if _, hasDefault := defaults["tags"]; !hasDefault && chartPlan.root.hasTags() {
		defaults["tags"] = nil
	}

	globals := map[string]any{}
	chartPlan.root.collectGlobals(globals)
	defaults[chartutil.GlobalKey] = globals

	return &known{defaults: defaults, globals: globals}
}

// declareKey adds a null at a path and creates the maps that lead to it, so db.enabled gives {db: {enabled: null}}.
// It never replaces a value other than null.
func declareKey(defaults map[string]any, path []string) {
	parentKeys, lastKey := splitPath(path)

	current := defaults
	for _, key := range parentKeys {
		if current[key] == nil {
			current[key] = map[string]any{}
		}

		child, isChildMap := current[key].(map[string]any)
		if !isChildMap {
			return
		}
		current = child
	}

	if _, exists := current[lastKey]; !exists {
		current[lastKey] = nil
	}
}

// collectGlobals merges the global defaults of a chart and its subcharts into globals. A parent's default wins.
func (o *outline) collectGlobals(globals map[string]any) {
	const keepNulls = true
	if ownGlobals, ok := o.values[chartutil.GlobalKey].(map[string]any); ok {
		addDefaults(globals, ownGlobals, keepNulls)
	}

	for _, dependency := range o.deps {
		dependency.collectGlobals(globals)
	}
}

// hasTags reports whether any direct or indirect dependency of a chart is enabled through tags.
func (o *outline) hasTags() bool {
	for _, dependency := range o.meta.Dependencies {
		if dependency != nil && len(dependency.Tags) > 0 {
			return true
		}
	}

	return slices.ContainsFunc(o.deps, (*outline).hasTags)
}
