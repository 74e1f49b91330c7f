package schema

import (
	"maps"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// overlay puts written values over all defaults of a release at once, without copying these. It returns false where that may
// not be what Helm does, for example where a null removes a default.
func (v *variant) overlay(written map[string]any) (map[string]any, bool) {
	global, ok := globals(written)
	if !ok || !v.layered {
		return nil, false
	}
	out, ok := mergeMaps(written, v.defaults)
	return out, ok && v.overlayGlobals(v.root, global, written, out)
}

// mergeMaps puts upper over lower without writing to either. It returns false where the upper value does not simply win.
func mergeMaps(upper, lower map[string]any) (map[string]any, bool) {
	out := maps.Clone(lower)
	if out == nil {
		out = make(map[string]any, len(upper))
	}
	for key, value := range upper {
		fallback, known := lower[key]
		table, isTable := value.(map[string]any)
		defaults, hasTable := fallback.(map[string]any)
		if value == nil || known && isTable != hasTable {
			return nil, false
		}
		if hasTable {
			var ok bool
			if value, ok = mergeMaps(table, defaults); !ok {
				return nil, false
			}
		}
		out[key] = value
	}
	return out, true
}

// overlayGlobals puts the written globals over those of the subcharts of a chart.
func (v *variant) overlayGlobals(n *node, global, written, values map[string]any) bool {
	for _, sub := range n.subcharts {
		given, _ := written[sub.name].(map[string]any)
		below, _ := values[sub.name].(map[string]any)
		defaults, ok := globals(below)
		if _, own := given[chartutil.GlobalKey]; own || !ok || v.addsToParent(global, defaults) {
			return false
		}
		below = maps.Clone(below)
		if below[chartutil.GlobalKey], ok = mergeMaps(global, defaults); !ok || !v.overlayGlobals(sub, global, given, below) {
			return false
		}
		values[sub.name] = below
	}
	return true
}

// addsToParent reports whether a written global has a map inside for which a subchart has defaults and the release has none:
// Helm then adds these to the values of the release as well.
func (v *variant) addsToParent(global, subchart map[string]any) bool {
	release, _ := globals(v.defaults)
	for key, value := range global {
		table, _ := value.(map[string]any)
		for name, inner := range table {
			_, known := values.Lookup(release, []string{key, name})
			if _, there := values.Lookup(subchart, []string{key, name}); there && !known && isMap(inner) {
				return true
			}
		}
	}
	return false
}

// holdsDefaults reports whether the values of a release hold all that its charts have a default for. Then it is all the
// same whether a written value is put over the defaults of one chart after the other or of all at once.
func (n *node) holdsDefaults(values map[string]any) bool {
	for _, sub := range n.subcharts {
		below, _ := values[sub.name].(map[string]any)
		if _, ok := globals(values); !ok || sub.name == chartutil.GlobalKey || !sub.holdsDefaults(below) {
			return false
		}
	}
	return holds(values, n.values, false)
}

// holds reports whether a map has every key of another one, with a map where that has one. A null may be missing, but not
// in a global, where it is in the way of a written value.
func holds(values, keys map[string]any, global bool) bool {
	for key, each := range keys {
		value, there := values[key]
		table, isTable := value.(map[string]any)
		inner, hasTable := each.(map[string]any)
		strict := global || key == chartutil.GlobalKey
		if !there && (each != nil || strict) || hasTable && (!isTable || !holds(table, inner, strict)) {
			return false
		}
	}
	return true
}
