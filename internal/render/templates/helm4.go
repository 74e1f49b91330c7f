package templates

import (
	"context"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/engine"
)

// Helm4 returns the release of a chart whose dependencies are processed.
func Helm4(ctx context.Context, c *chart.Chart, data common.Values) *Release {
	run := func(c *chart.Chart, template string, data common.Values) error {
		_, err := engine.Engine{}.RenderWithContext(ctx, withTemplate4(c, template), data)
		return err //nolint:wrapcheck // the callers reword it
	}
	r := &Release{
		functions: "toToml mustToToml fromToml mustToYaml toYamlPretty fromYamlArray fromJsonArray mustToDuration durationSeconds " +
			"durationMilliseconds durationMicroseconds durationNanoseconds durationMinutes durationHours durationDays durationWeeks " +
			"durationRoundTo durationTruncateTo",
		helm: func(template string) error { return run(c, template, data) },
		enter: func(dot any, f file) {
			dot.(common.Values)["Template"] = common.Values{"Name": f.name, "BasePath": f.basePath}
		},
		evaluate: func(template string, values map[string]any) error {
			return run(&chart.Chart{Metadata: &chart.Metadata{Name: "call"}}, template, common.Values{"Values": values})
		},
	}
	r.about, _ = data["Release"].(map[string]any)
	r.addChart4(c)
	return r
}

func (r *Release) addChart4(c *chart.Chart) {
	for _, sub := range c.Dependencies() {
		r.addChart4(sub)
	}
	for _, t := range c.Templates {
		r.add(c.ChartFullPath(), c.Metadata.Type, t.Name, &t.Data)
	}
}

func withTemplate4(c *chart.Chart, text string) *chart.Chart {
	out := &chart.Chart{
		Metadata:  private(c.Metadata),
		Files:     c.Files,
		Templates: []*common.File{{Name: "templates/t", Data: []byte(text)}},
	}
	for _, sub := range c.Dependencies() {
		out.AddDependency(withTemplate4(sub, text))
	}
	return out
}
