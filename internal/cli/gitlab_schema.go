//go:build bridge

package cli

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
)

// schema returns the JSON schema of a resource: that of its definition, with the values of the chart that its version selects. Without
// a version that is the newest chart.
func (k *gitlabChecker) schema(ctx context.Context, u *unstructured.Unstructured) (map[string]any, error) {
	document, err := definitionSchema(crd.Files, u)
	if err != nil {
		return nil, err
	}
	row := kinds.All()[slices.IndexFunc(kinds.All(), func(row kinds.Kind) bool { return row.Name == u.GetKind() })]
	if row.New == nil {
		return document, nil
	}
	selected, err := k.selectChart(ctx, u, row)
	if err != nil {
		return nil, err
	}
	of, definitions, err := k.schemas.Document(selected)
	if err != nil {
		return nil, fmt.Errorf("read the schema of chart %s: %w", selected.Ref, err)
	}
	document["title"] = u.GetKind() + " with chart " + selected.Ref.String()
	document["definitions"] = definitions
	if free, ok := at(document, "properties", "spec", "properties", "chart", "properties", "values"); ok {
		delete(free, "additionalProperties")
		maps.Copy(free, of)
	}
	return document, nil
}

// selectChart returns the chart that spec.version selects. The rest of the spec may be wrong or missing.
func (k *gitlabChecker) selectChart(ctx context.Context, u *unstructured.Unstructured, row kinds.Kind) (*chart.Chart, error) {
	reviewer, err := k.reviewer()
	if err != nil {
		return nil, err
	}
	object, resource := row.New()
	asked, found, _ := unstructured.NestedMap(u.Object, "spec", "version")
	if !found {
		released, err := reviewer.Facts.Versions(plan.ChartOf(resource))
		if err != nil || len(released) == 0 {
			return nil, fmt.Errorf("chart %s not found; name a directory with --charts or HELM_CHARTS", plan.ChartOf(resource))
		}
		asked = map[string]any{"type": "Static", "version": released[len(released)-1]}
	}
	content := map[string]any{"metadata": map[string]any{"namespace": u.GetNamespace()}, "spec": map[string]any{"version": asked}}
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
