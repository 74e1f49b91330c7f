package chart

import (
	"slices"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
)

// defaultsIndexKey is a temporary key in the values of a chart, which holds the index of the chart's saved defaults.
// A pointer could not identify the chart, because Helm copies a subchart for each of its aliases.
const defaultsIndexKey = "\x00number"

// ProcessDependencies prepares a chart for rendering as Helm 3 does: it removes the disabled subcharts, and merges the
// defaults of the remaining subcharts into their parents. Errors keep Helm's wording.
//
// Helm copies all defaults by reflection at every level of the chart, which is slow. It therefore only gets the
// defaults that can enable or disable a subchart. The resulting maps are shared, so copy them before changing them.
func ProcessDependencies(c *helmchart.Chart, values map[string]any) error {
	if hasImportValues(c) {
		// An import-values entry can refer to any default, so Helm needs them all.
		return chartutil.ProcessDependenciesWithMerge(c, values) //nolint:wrapcheck // callers parse Helm's message
	}

	savedDefaults := reduceDefaults(c)
	if err := chartutil.ProcessDependenciesWithMerge(c, values); err != nil {
		return err //nolint:wrapcheck // callers parse Helm's message
	}
	restoreDefaults(c, savedDefaults)

	return mergeSubchartDefaults(c)
}

// hasImportValues reports whether a chart or any of its subcharts has a dependency with import-values.
func hasImportValues(c *helmchart.Chart) bool {
	for _, dependency := range c.Metadata.Dependencies {
		if dependency != nil && len(dependency.ImportValues) > 0 {
			return true
		}
	}

	return slices.ContainsFunc(c.Dependencies(), hasImportValues)
}

// reduceDefaults leaves each chart only the defaults that can enable or disable a subchart.
// It returns the complete defaults for restoreDefaults.
func reduceDefaults(root *helmchart.Chart) []map[string]any {
	keys := collectSwitchKeys(root)
	charts := listBottomUp(root)

	savedDefaults := make([]map[string]any, len(charts))
	for i, c := range charts {
		savedDefaults[i] = c.Values
		c.Values = keys.filter(c.Values)
		c.Values[defaultsIndexKey] = i
	}

	return savedDefaults
}

// restoreDefaults undoes reduceDefaults for the charts that Helm has kept.
func restoreDefaults(root *helmchart.Chart, savedDefaults []map[string]any) {
	for _, c := range listBottomUp(root) {
		// The aliases of a chart share its subcharts, so a subchart may be restored already.
		if i, isReduced := c.Values[defaultsIndexKey].(int); isReduced {
			c.Values = savedDefaults[i]
		}
	}
}

// mergeSubchartDefaults adds the defaults of the subcharts to each chart that declares dependencies.
func mergeSubchartDefaults(root *helmchart.Chart) error {
	for _, c := range listBottomUp(root) {
		if c.Metadata.Dependencies == nil {
			continue
		}

		var err error
		c.Values, err = chartutil.MergeValues(c, nil)
		if err != nil {
			return err //nolint:wrapcheck // callers parse Helm's message
		}
	}

	return nil
}

// listBottomUp returns a chart and all its subcharts, with each subchart before its parent.
func listBottomUp(c *helmchart.Chart) []*helmchart.Chart {
	charts := make([]*helmchart.Chart, 0, len(c.Dependencies())+1)
	for _, subchart := range c.Dependencies() {
		charts = append(charts, listBottomUp(subchart)...)
	}

	return append(charts, c)
}
