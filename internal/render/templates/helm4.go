package templates

import (
	"context"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/engine"
)

// helm4Functions names the less common template functions of Helm 4, which this package does not reimplement.
const helm4Functions = "toToml mustToToml fromToml mustToYaml toYamlPretty fromYamlArray fromJsonArray " +
	"mustToDuration durationSeconds durationMilliseconds durationMicroseconds durationNanoseconds " +
	"durationMinutes durationHours durationDays durationWeeks durationRoundTo durationTruncateTo"

// Helm4 returns a Release that renders as Helm 4 does. The chart's dependencies must already be processed, and data
// must hold Helm's built-in objects, such as .Values and .Release.
func Helm4(ctx context.Context, c *chart.Chart, data common.Values) *Release {
	releaseObject, _ := data["Release"].(map[string]any)

	release := &Release{
		releaseObject:      releaseObject,
		delegatedFunctions: helm4Functions,
		runInEachChart: func(template string) error {
			return runInHelm4(ctx, c, template, data)
		},
		runWithValues: func(template string, values map[string]any) error {
			emptyChart := &chart.Chart{Metadata: &chart.Metadata{Name: "call"}}
			return runInHelm4(ctx, emptyChart, template, common.Values{"Values": values})
		},
		setTemplateObject: func(scope any, f file) {
			scope.(common.Values)["Template"] = common.Values{"Name": f.name, "BasePath": f.basePath}
		},
	}
	release.addHelm4Files(c)

	return release
}

// addHelm4Files adds the template files of a chart and of all its subcharts.
func (r *Release) addHelm4Files(c *chart.Chart) {
	for _, subchart := range c.Dependencies() {
		r.addHelm4Files(subchart)
	}
	for _, template := range c.Templates {
		r.addFile(c.ChartFullPath(), c.Metadata.Type, template.Name, &template.Data)
	}
}

// runInHelm4 runs a template in Helm's own engine, once in the chart and once in each subchart.
// The output is discarded, because the template passes its results back by modifying data.
func runInHelm4(ctx context.Context, c *chart.Chart, template string, data common.Values) error {
	_, err := engine.Engine{}.RenderWithContext(ctx, replaceHelm4Templates(c, template), data)
	return err //nolint:wrapcheck // the callers reword it
}

// replaceHelm4Templates returns a copy of a chart in which the chart and each subchart have only the given template.
func replaceHelm4Templates(c *chart.Chart, template string) *chart.Chart {
	copied := &chart.Chart{
		Metadata:  copyMetadata(c.Metadata),
		Files:     c.Files,
		Templates: []*common.File{{Name: "templates/t", Data: []byte(template)}},
	}
	for _, subchart := range c.Dependencies() {
		copied.AddDependency(replaceHelm4Templates(subchart, template))
	}
	return copied
}
