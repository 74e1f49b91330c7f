package install_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"

	"github.com/portcullis-operator/portcullis/test/install"
)

// helm upgrade --reuse-values renders the new templates with the defaults of the old chart.
// So a template must not rely on values.yaml for the default of a newer value.
func TestDefaultsOfAnEarlierChartRenderTheSameObjects(t *testing.T) {
	want, err := install.Render(t, root, withAllPods(t, "{}"))
	if err != nil {
		t.Fatalf("rendering with the current defaults: %v", err)
	}

	got := renderWithDefaults(t, "testdata/earlier-defaults.yaml")

	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the renders differ (-current defaults +earlier defaults):\n%s", diff)
	}
}

// renderWithDefaults renders the operator's chart with a file in place of its values.yaml.
func renderWithDefaults(t *testing.T, file string) map[string]string {
	t.Helper()
	defaults, err := chartutil.ReadValuesFile(file)
	if err != nil {
		t.Fatalf("reading the defaults: %v", err)
	}
	chart := loadChart(t, install.Folder(root))
	chart.Values = defaults

	release := chartutil.ReleaseOptions{Name: "portcullis", Namespace: install.Namespace}
	values, err := chartutil.ToRenderValues(chart, withAllPods(t, "{}"), release, chartutil.DefaultCapabilities)
	if err != nil {
		t.Fatalf("validating %s: %v", file, err)
	}
	rendered, err := engine.Render(chart, values)
	if err != nil {
		t.Fatalf("rendering with %s: %v", file, err)
	}
	return rendered
}
