package schema

import (
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
)

// projection lists the conditions of subcharts and the places of their values.
type projection struct {
	conditions [][]string
	places     [][]string // where the values of a subchart may lie, under every name Helm could look for
}

func project(root *outline) projection {
	var p projection
	p.chart(root, nil, nil)
	p.globals()
	p.conditions = distinct(p.conditions)
	p.places = distinct(p.places)
	return p
}

// chart collects for one chart, reached by a path of names. Helm coalesces the values of a nested chart into those of
// the whole release while it processes dependencies, so a nested subchart's name counts at the top as well.
func (p *projection) chart(o *outline, at []string, above []string) {
	for _, sub := range o.subcharts {
		for _, condition := range sub.switches {
			p.conditions = append(p.conditions, join(at, strings.Split(condition, ".")...))
		}
		for _, name := range slices.Compact([]string{sub.name, sub.of.meta.Name}) {
			p.places = append(p.places, join(at, name), []string{name})
			if slices.Contains(above, name) || len(at) > maxNesting {
				continue
			}
			p.chart(sub.of, join(at, name), join(above, name))
		}
	}
}

// globals adds, for each condition on a global, the same global at every other level: globals travel down, and nested
// maps of a global are shared between levels.
func (p *projection) globals() {
	var rests [][]string
	for _, condition := range p.conditions {
		if i := slices.Index(condition, chartutil.GlobalKey); i >= 0 {
			rests = append(rests, condition[i:])
		}
	}
	for _, rest := range distinct(rests) {
		p.conditions = append(p.conditions, rest)
		for _, place := range p.places {
			p.conditions = append(p.conditions, join(place, rest...))
		}
	}
}

// conditions splits the condition of a dependency as Helm does, blanks included.
func conditions(d *helmchart.Dependency) []string {
	var out []string
	for part := range strings.SplitSeq(strings.TrimSpace(d.Condition), ",") {
		if part != "" {
			out = append(out, part)
		}
	}
	return out
}

func join(at []string, more ...string) []string { return append(slices.Clone(at), more...) }

func distinct(paths [][]string) [][]string {
	slices.SortFunc(paths, slices.Compare)
	return slices.CompactFunc(paths, slices.Equal)
}

func isMap(value any) bool {
	_, ok := value.(map[string]any)
	return ok
}
