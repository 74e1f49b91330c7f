package templates

import (
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
)

// helm3Functions names the less common template functions of Helm 3, which this package does not reimplement.
const helm3Functions = "toToml fromToml toYamlPretty fromYamlArray fromJsonArray"

// Helm3 returns a Release that renders as Helm 3 does. The chart's dependencies must already be processed, and data
// must hold Helm's built-in objects, such as .Values and .Release.
func Helm3(c *chart.Chart, data chartutil.Values) *Release {
	releaseObject, _ := data["Release"].(map[string]any)

	release := &Release{
		releaseObject:      releaseObject,
		delegatedFunctions: helm3Functions,
		runInEachChart: func(template string) error {
			return runInHelm3(c, template, data)
		},
		runWithValues: func(template string, values map[string]any) error {
			emptyChart := &chart.Chart{Metadata: &chart.Metadata{Name: "call"}}
			return runInHelm3(emptyChart, template, chartutil.Values{"Values": values})
		},
		setTemplateObject: func(scope any, f file) {
			scope.(chartutil.Values)["Template"] = chartutil.Values{"Name": f.name, "BasePath": f.basePath}
		},
	}
	release.addHelm3Files(c)

	return release
}

// addHelm3Files adds the template files of a chart and of all its subcharts.
func (r *Release) addHelm3Files(c *chart.Chart) {
	for _, subchart := range c.Dependencies() {
		r.addHelm3Files(subchart)
	}
	for _, template := range c.Templates {
		r.addFile(c.ChartFullPath(), c.Metadata.Type, template.Name, &template.Data)
	}
}

// runInHelm3 runs a template in Helm's own engine, once in the chart and once in each subchart.
// The output is discarded, because the template passes its results back by modifying data.
func runInHelm3(c *chart.Chart, template string, data chartutil.Values) error {
	_, err := engine.Render(replaceHelm3Templates(c, template), data)
	return err //nolint:wrapcheck // the callers reword it
}

// replaceHelm3Templates returns a copy of a chart in which the chart and each subchart have only the given template.
func replaceHelm3Templates(c *chart.Chart, template string) *chart.Chart {
	copied := &chart.Chart{
		Metadata:  copyMetadata(c.Metadata),
		Files:     c.Files,
		Templates: []*chart.File{{Name: "templates/t", Data: []byte(template)}},
	}
	for _, subchart := range c.Dependencies() {
		copied.AddDependency(replaceHelm3Templates(subchart, template))
	}
	return copied
}
