package chart

import (
	"slices"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
)

// ProcessDependencies does what Helm 3 does before a render: it removes the disabled subcharts and
// adds the defaults of the others to those of their parents. Helm copies all defaults by reflection
// at every level of the chart, so it gets only those that can decide. The maps in the result are
// shared, and must be copied before they are changed. Errors have Helm's wording.
func ProcessDependencies(c *helmchart.Chart, values map[string]any) error {
	if importsValues(c) {
		return chartutil.ProcessDependenciesWithMerge(c, values) //nolint:wrapcheck // the callers read its text
	}

	// Helm copies a subchart for each of its names, so the way back to its defaults stands among its values.
	const number = "\x00number"
	var defaults []map[string]any
	keys := switchKeysOf(c)
	_ = eachChart(c, func(c *helmchart.Chart) error {
		switches := keys.project(c.Values).(map[string]any)
		switches[number] = len(defaults)
		c.Values, defaults = switches, append(defaults, c.Values)
		return nil
	})
	if err := chartutil.ProcessDependenciesWithMerge(c, values); err != nil {
		return err //nolint:wrapcheck // as above
	}

	_ = eachChart(c, func(c *helmchart.Chart) error {
		i, projected := c.Values[number].(int)
		if projected { // Aliases share their subcharts, which are then met again.
			c.Values = defaults[i]
		}
		return nil
	})
	return eachChart(c, func(c *helmchart.Chart) (err error) {
		if c.Metadata.Dependencies != nil {
			c.Values, err = chartutil.MergeValues(c, nil)
		}
		return err //nolint:wrapcheck // as above
	})
}

func importsValues(c *helmchart.Chart) bool {
	imports := func(d *helmchart.Dependency) bool { return d != nil && len(d.ImportValues) > 0 }
	return slices.ContainsFunc(c.Metadata.Dependencies, imports) || slices.ContainsFunc(c.Dependencies(), importsValues)
}

// eachChart visits the subcharts of a chart and then the chart, up to the first error.
func eachChart(c *helmchart.Chart, visit func(*helmchart.Chart) error) error {
	for _, sub := range c.Dependencies() {
		if err := eachChart(sub, visit); err != nil {
			return err
		}
	}
	return visit(c)
}
