package schema

import (
	"fmt"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IgnoredConditions warns about a global that is written below a dependency, and that switches a subchart only from
// the top level. An example is gitlab.global.gatewayApi.installEnvoy in a chart that wraps GitLab's.
// Helm's own dependency processing decides both halves, so nothing is rendered.
func (k *Checker) IgnoredConditions(c *chart.Chart, e values.Effective) []finding.Fault {
	p, err := k.plan(c)
	if err != nil {
		return nil // Check reports a chart that does not load.
	}

	var faults []finding.Fault
	for _, condition := range globalConditions(p.root, nil) {
		path, wanted := condition.writtenBelowTop(e)
		if path == nil || p.installs(e, condition.subchart) == wanted {
			continue
		}
		if p.installs(e.With(condition.global, wanted), condition.subchart) != wanted {
			continue // Something else decides, such as an earlier condition or a parent that is off.
		}

		fault := condition.ignored(wanted).At(e.Origin(path))
		if !slices.ContainsFunc(faults, func(other finding.Fault) bool { return other.Field == fault.Field }) {
			faults = append(faults, fault)
		}
	}

	return faults
}

// globalCondition is a global value that switches a subchart.
type globalCondition struct {
	// subchart has the names that lead from the top chart to the subchart.
	subchart values.Path
	// global is the condition in Chart.yaml.
	global values.Path
}

func globalConditions(o *outline, at values.Path) []globalCondition {
	var found []globalCondition
	for _, sub := range o.subcharts {
		path := join(at, sub.name)
		for _, condition := range sub.switches {
			if strings.HasPrefix(condition, chartutil.GlobalKey+".") {
				found = append(found, globalCondition{subchart: path, global: strings.Split(condition, ".")})
			}
		}
		found = append(found, globalConditions(sub.of, path)...)
	}

	return found
}

// writtenBelowTop returns the outermost place that sets the condition, and its value.
// The path is nil if no such place exists, or if the top level sets the condition too and so overrides it on purpose.
func (c globalCondition) writtenBelowTop(e values.Effective) (path values.Path, value bool) {
	if e.SetAnywhere(c.global) {
		return nil, false
	}

	for depth := 1; depth < len(c.subchart); depth++ {
		place := join(c.subchart[:depth], c.global...)
		written, _ := e.Lookup(place)
		if enabled, isSwitch := written.(bool); isSwitch {
			return place, enabled
		}
	}

	return nil, false
}

func (c globalCondition) ignored(wanted bool) finding.Fault {
	result := "installs"
	if wanted {
		result = "leaves out"
	}
	message := fmt.Sprintf("Helm ignores this switch here and %s subchart %s", result, dotted(c.subchart))

	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.UnknownValue,
		Message:  message,
		Value:    finding.Digest(message),
	}.Advise(fmt.Sprintf("set %s at the top level of the values", c.global))
}

// installs reports whether Helm keeps a subchart with some values.
func (p *plan) installs(e values.Effective, subchart values.Path) bool {
	current := p.variant(e.Values()).root
	if current == nil {
		return false
	}

	for _, name := range subchart {
		i := slices.IndexFunc(current.subcharts, func(sub *node) bool { return sub.name == name })
		if i < 0 {
			return false
		}
		current = current.subcharts[i]
	}

	return true
}
