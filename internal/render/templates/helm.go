package templates

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"text/template"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/engine"
)

// scopesOf has Helm build the dot of the chart and of each subchart, and returns them by .Template.BasePath.
func scopesOf(ctx context.Context, c *chart.Chart, values common.Values) (map[string]common.Values, error) {
	scopes := map[string]common.Values{}
	helm := engine.Engine{CustomTemplateFuncs: template.FuncMap{"keep": func(basePath string, dot common.Values) string {
		scopes[basePath] = dot
		return ""
	}}}
	if _, err := helm.RenderWithContext(ctx, withTemplate(c, "{{ keep .Template.BasePath . }}"), values); err != nil {
		return nil, fmt.Errorf("prepare the template data: %w", err)
	}
	return scopes, nil
}

// withTemplate returns a copy of a chart in which it and its subcharts have one template only.
func withTemplate(c *chart.Chart, text string) *chart.Chart {
	out := &chart.Chart{Metadata: c.Metadata, Files: c.Files, Templates: []*common.File{{Name: "templates/t", Data: []byte(text)}}}
	for _, sub := range c.Dependencies() {
		out.AddDependency(withTemplate(sub, text))
	}
	return out
}

// helmFunctions are those that Helm adds to Sprig's and that callHelm provides.
const helmFunctions = "toToml mustToToml fromToml mustToYaml toYamlPretty fromYamlArray fromJsonArray mustToDuration durationSeconds " +
	"durationMilliseconds durationMicroseconds durationNanoseconds durationMinutes durationHours durationDays durationWeeks " +
	"durationRoundTo durationTruncateTo"

// callHelm calls one of Helm's template functions. They are not exported, so it takes a template of one line.
func callHelm(ctx context.Context, name string, arguments ...any) (any, error) {
	words, named := append(make([]string, 0, 1+len(arguments)), name), common.Values{}
	for i, argument := range arguments {
		key := "a" + strconv.Itoa(i)
		words, named[key] = append(words, ".Values."+key), argument
	}
	var result any
	helm := engine.Engine{CustomTemplateFuncs: template.FuncMap{"keep": func(value any) string {
		result = value
		return ""
	}}}
	c := withTemplate(&chart.Chart{Metadata: &chart.Metadata{Name: "call"}}, "{{ "+strings.Join(words, " ")+" | keep }}")
	if _, err := helm.RenderWithContext(ctx, c, common.Values{"Values": named}); err != nil {
		_, cause, _ := strings.Cut(err.Error(), ">:")
		return nil, errors.New(strings.TrimPrefix(strings.TrimSpace(cause), "error calling "+name+": "))
	}
	return result, nil
}
