package fleet

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Schema returns a JSON schema with which an editor can validate the inline chart values of a resource,
// such as spec.values of a HelmRelease. If the resource installs several charts, the schema covers the first.
func (g GitOps) Schema(ctx context.Context, req lint.Request) (map[string]any, error) {
	resource := req.Object
	kind := resource.GetKind()
	if resource.Object["spec"] == nil && resource.Object["helmCharts"] == nil {
		return nil, fmt.Errorf("the values of a %s depend on its chart; name a file with one: -f FILE", kind)
	}

	charts, err := g.Charts()
	if err != nil {
		return nil, err
	}

	releases, _ := gitops.Releases(resource, req.Resources) // A resource with faults still gets a schema.
	if len(releases) == 0 {
		return nil, fmt.Errorf("%s %s installs no chart", kind, resource.GetName())
	}
	release := releases[0]

	helmChart, err := charts.Open(ctx, release.Chart)
	if err != nil {
		return nil, fmt.Errorf("open the chart of %s %s: %w", kind, resource.GetName(), err)
	}

	document, err := g.ValuesSchema(helmChart)
	if err != nil {
		return nil, err
	}

	valuesSchema := map[string]any{"allOf": document["allOf"]}
	return map[string]any{
		"$schema":     document["$schema"],
		"title":       kind + " with chart " + helmChart.Ref.String(),
		"definitions": document["definitions"],
		"type":        "object",
		"properties":  nestProperties(strings.Split(release.ValuesField, "."), valuesSchema),
	}, nil
}

// ValuesSchema returns a JSON schema with which an editor can complete a plain values file of a chart.
func (g GitOps) ValuesSchema(helmChart *chart.Chart) (map[string]any, error) {
	document, definitions, err := g.Tools.Schemas.Document(helmChart)
	if err != nil {
		return nil, fmt.Errorf("read the schema of chart %s: %w", helmChart.Ref, err)
	}

	document["$schema"] = "http://json-schema.org/draft-07/schema#"
	document["title"] = "Values of chart " + helmChart.Ref.String()
	document["definitions"] = definitions
	return document, nil
}

// nestProperties returns the "properties" of a schema that applies leafSchema to a nested field.
// The field is given as segments, such as ["spec", "sources[1]", "helm", "valuesObject"].
func nestProperties(segments []string, leafSchema map[string]any) map[string]any {
	fieldSchema := leafSchema
	if len(segments) > 1 {
		fieldSchema = map[string]any{"type": "object", "properties": nestProperties(segments[1:], leafSchema)}
	}

	// A segment such as "sources[1]" names one item of a list.
	name, indexText, _ := strings.Cut(strings.TrimSuffix(segments[0], "]"), "[")
	if index, err := strconv.Atoi(indexText); err == nil {
		fieldSchema = arraySchema(index, fieldSchema)
	}

	return map[string]any{name: fieldSchema}
}

// arraySchema returns the schema of a list that constrains only the item at the given index.
func arraySchema(index int, itemSchema map[string]any) map[string]any {
	items := make([]any, index+1)
	for i := range index {
		items[i] = map[string]any{} // The empty schema accepts any value.
	}
	items[index] = itemSchema

	return map[string]any{"type": "array", "items": items}
}
