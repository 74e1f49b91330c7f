package schema

import (
	"slices"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// known is what a chart lets a person set.
type known struct {
	defaults map[string]any // the whole release, all subcharts, with their switches
	globals  map[string]any // of all charts together: a global reaches every one of them
}

func newKnown(p *plan) *known {
	k := &known{defaults: p.root.defaults(), globals: map[string]any{}}
	for _, condition := range p.projection.conditions {
		if _, there := values.Lookup(k.defaults, condition); !there {
			addNull(k.defaults, condition)
		}
	}
	if _, there := k.defaults["tags"]; !there && p.root.hasTags() {
		k.defaults["tags"] = nil
	}
	p.root.collectGlobals(k.globals)
	k.defaults[chartutil.GlobalKey] = k.globals
	return k
}

func addNull(into map[string]any, path []string) {
	for _, key := range path[:len(path)-1] {
		switch next := into[key].(type) {
		case map[string]any:
			into = next
		case nil:
			below := map[string]any{}
			into[key] = below
			into = below
		default:
			return
		}
	}

	if last := path[len(path)-1]; into[last] == nil {
		into[last] = nil
	}
}

func (o *outline) collectGlobals(into map[string]any) {
	if global, ok := o.values[chartutil.GlobalKey].(map[string]any); ok {
		addDefaults(into, global, true)
	}
	for _, dep := range o.deps {
		dep.collectGlobals(into)
	}
}

// hasTags reports whether the key tags switches any subchart.
func (o *outline) hasTags() bool {
	return slices.ContainsFunc(o.meta.Dependencies, func(d *helmchart.Dependency) bool {
		return d != nil && len(d.Tags) > 0
	}) ||
		slices.ContainsFunc(o.deps, (*outline).hasTags)
}
