package schema

import (
	"maps"
	"slices"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// coalescer computes the values that every chart of a release gets. It does what Helm's CoalesceValues does, which logs
// values it cannot merge.
type coalescer struct {
	badPlace [][]string // places of subcharts that hold no map
}

// Coalesce returns the values that Helm 3 gives the templates of a chart whose dependencies are processed. They share nothing with
// the chart or the written ones. It is false where Helm fails.
func Coalesce(processed *helmchart.Chart, written map[string]any) (map[string]any, bool) {
	var c coalescer
	out := deepCopy(written)
	c.chart(new(plan).nodeOf(processed), out, nil)
	return out, len(c.badPlace) == 0
}

// chart completes the values of one chart and, below it, those of its subcharts.
func (c *coalescer) chart(n *node, values map[string]any, at []string) {
	for key, fallback := range n.values {
		value, written := values[key]
		switch {
		case written && value == nil:
			delete(values, key)
		case !written && n.dropsNulls:
			if fallback != nil {
				values[key] = withoutNulls(fallback)
			}
		default:
			addDefault(values, key, fallback, n.isSubchart(key))
		}
	}
	for _, sub := range n.subcharts {
		below, ok := values[sub.name].(map[string]any)
		if !ok {
			if _, written := values[sub.name]; written {
				c.badPlace = append(c.badPlace, join(at, sub.name))
			}
			below = map[string]any{}
			values[sub.name] = below
		}
		passGlobals(below, values)
		c.chart(sub, below, join(at, sub.name))
	}
}

// addDefaults completes a map. A null removes a default, unless nulls are kept for a subchart to see them.
func addDefaults(values, defaults map[string]any, keepNulls bool) {
	for key, fallback := range defaults {
		addDefault(values, key, fallback, keepNulls)
	}
}

func addDefault(values map[string]any, key string, fallback any, keepNulls bool) {
	value, written := values[key]
	table, isTable := value.(map[string]any)
	defaults, hasTable := fallback.(map[string]any)
	switch {
	case !written:
		values[key] = copyOf(fallback)
	case value == nil && fallback != nil && !keepNulls:
		delete(values, key)
	case isTable && hasTable:
		addDefaults(table, defaults, keepNulls)
	}
}

// passGlobals hands the globals of a chart down to a subchart. What the parent sets wins. As in Helm, maps inside a
// global are shared: a default that a subchart adds there is seen by its parent.
func passGlobals(child, parent map[string]any) {
	own, ok := globals(child)
	from, fromOK := globals(parent)
	if !ok || !fromOK {
		return
	}
	for key, value := range from {
		table, isTable := value.(map[string]any)
		existing, there := own[key]
		defaults, hasTable := existing.(map[string]any)
		switch {
		case isTable && (hasTable || !there):
			table = maps.Clone(table)
			addDefaults(table, defaults, true)
			own[key] = table
		case !isTable && !hasTable:
			own[key] = value
		}
	}
	child[chartutil.GlobalKey] = own
}

// globals returns an empty map where there are none, and false where something else takes their place.
func globals(values map[string]any) (map[string]any, bool) {
	value, there := values[chartutil.GlobalKey]
	if !there {
		return map[string]any{}, true
	}
	table, ok := value.(map[string]any)
	return table, ok
}

// deepCopy copies maps and lists: a template can change both.
func deepCopy(m map[string]any) map[string]any {
	out := make(map[string]any, len(m))
	for key, value := range m {
		out[key] = copyOf(value)
	}
	return out
}

func copyOf(value any) any {
	switch v := value.(type) {
	case map[string]any:
		return deepCopy(v)
	case []any:
		out := slices.Clone(v)
		for i, item := range out {
			out[i] = copyOf(item)
		}
		return out
	}
	return value
}

// withoutNulls returns a copy of a value without the nulls of its maps.
func withoutNulls(value any) any {
	if table, ok := value.(map[string]any); ok {
		return values.MergePatch(nil, table)
	}
	return value
}
