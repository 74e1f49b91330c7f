//go:build bridge

package offline

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Schema returns the JSON schema of a resource: that of its definition, with the values of the chart that its version selects. Without
// a version that is the newest chart.
func (k *Checker) Schema(ctx context.Context, req lint.Request) (map[string]any, error) {
	document, err := lint.DefinitionSchema(crd.Files, req.Object)
	if err != nil {
		return nil, err
	}
	row := kinds.All()[slices.IndexFunc(kinds.All(), func(row kinds.Kind) bool { return row.Name == req.Object.GetKind() })]
	if row.New == nil {
		return document, nil
	}
	selected, err := k.selectChart(ctx, req, row)
	if err != nil {
		return nil, err
	}
	of, definitions, err := k.tools.Schemas.Document(selected)
	if err != nil {
		return nil, fmt.Errorf("read the schema of chart %s: %w", selected.Ref, err)
	}
	document["title"] = req.Object.GetKind() + " with chart " + selected.Ref.String()
	document["definitions"] = definitions
	found, _, _ := unstructured.NestedFieldNoCopy(document, "properties", "spec", "properties", "chart", "properties", "values")
	if free, ok := found.(map[string]any); ok {
		delete(free, "additionalProperties")
		maps.Copy(free, of)
	}
	return document, nil
}

// selectChart returns the chart that spec.version selects. The rest of the spec may be wrong or missing.
func (k *Checker) selectChart(ctx context.Context, req lint.Request, row kinds.Kind) (*chart.Chart, error) {
	reviewer, err := k.reviewer(req)
	if err != nil {
		return nil, err
	}
	object, resource := row.New()
	asked, found, _ := unstructured.NestedMap(req.Object.Object, "spec", "version")
	if !found {
		released, err := reviewer.Facts.Versions(plan.ChartOf(resource))
		if err != nil || len(released) == 0 {
			return nil, fmt.Errorf("chart %s not found; name a directory with --charts or HELM_CHARTS", plan.ChartOf(resource))
		}
		asked = map[string]any{"type": "Static", "version": released[len(released)-1]}
	}
	content := map[string]any{"metadata": map[string]any{"namespace": req.Object.GetNamespace()}, "spec": map[string]any{"version": asked}}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, object); err != nil {
		return nil, fmt.Errorf("read spec.version: %w", err)
	}
	in, err := plan.Gather(ctx, reviewer.Facts, resource, reviewer.Settings)
	switch {
	case err != nil:
		return nil, fmt.Errorf("internal error: %w", err)
	case in.VersionErr != nil:
		return nil, fmt.Errorf("spec.version selects no chart: %w", in.VersionErr)
	case in.ChartErr != nil:
		return nil, fmt.Errorf("spec.version: %w", in.ChartErr)
	}
	return in.Chart, nil
}
