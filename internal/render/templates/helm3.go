package templates

import (
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
)

// Helm3 returns the release of a chart whose dependencies are processed.
func Helm3(c *chart.Chart, data chartutil.Values) *Release {
	run := func(c *chart.Chart, template string, data chartutil.Values) error {
		_, err := engine.Render(withTemplate3(c, template), data)
		return err //nolint:wrapcheck // the callers reword it
	}
	r := &Release{
		functions: "toToml fromToml toYamlPretty fromYamlArray fromJsonArray",
		helm:      func(template string) error { return run(c, template, data) },
		enter: func(dot any, f file) {
			dot.(chartutil.Values)["Template"] = chartutil.Values{"Name": f.name, "BasePath": f.basePath}
		},
		evaluate: func(template string, values map[string]any) error {
			return run(
				&chart.Chart{Metadata: &chart.Metadata{Name: "call"}},
				template,
				chartutil.Values{"Values": values},
			)
		},
	}
	r.about, _ = data["Release"].(map[string]any)
	r.addChart3(c)
	return r
}

func (r *Release) addChart3(c *chart.Chart) {
	for _, sub := range c.Dependencies() {
		r.addChart3(sub)
	}
	for _, t := range c.Templates {
		r.add(c.ChartFullPath(), c.Metadata.Type, t.Name, &t.Data)
	}
}

func withTemplate3(c *chart.Chart, text string) *chart.Chart {
	out := &chart.Chart{
		Metadata:  private(c.Metadata),
		Files:     c.Files,
		Templates: []*chart.File{{Name: "templates/t", Data: []byte(text)}},
	}
	for _, sub := range c.Dependencies() {
		out.AddDependency(withTemplate3(sub, text))
	}
	return out
}
