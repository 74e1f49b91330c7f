package changechecks_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/render"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Two things here could start a trial render for each value: the new chart names ".global" once less, and a text block
// mounts a ConfigMap that the chart does not render.
func TestLongValuesTakeNoFurtherRenders(t *testing.T) {
	const volumes = "volumes: |\n  [{name: theme, configMap: {name: company-theme}}]\n"
	const wantRenders = 4 // Each chart is rendered as an install and as an upgrade.

	for _, keys := range []int{2, 400} {
		t.Run(fmt.Sprintf("%d values", keys), func(t *testing.T) {
			var values, data strings.Builder
			for i := range keys {
				fmt.Fprintf(&values, "  key%d: value%[1]d\n", i)
				fmt.Fprintf(&data, "key%d: '{{ .Values.global.key%[1]d }}', ", i)
			}
			settings := ConfigMap{
				Data: data.String() + "legacy: '" + Changed("{{ .Values.global.legacy }}", "none") + "'",
			}.YAML()
			deployment := PodOwner{
				Kind:    "Deployment",
				Name:    "web",
				PodSpec: "volumes: {{ trim .Values.volumes }} ",
			}.YAML()
			chart := WithNewChartVersion(WebChart(settings+deployment), "global: {}")
			dir := chart.With(Files{"values.yaml": volumes + "global:\n" + values.String()}).Write(t)

			got := countRenders(t, dir+"/old/charts/web", dir+"/new/charts/web", dir+"/new/values.yaml")

			if got != wantRenders {
				t.Errorf("renders = %d, want %d", got, wantRenders)
			}
		})
	}
}

// GitLab's chart is slow to render, so the number of renders decides how long its check takes.
func TestLongValuesOfGitLabTakeFewRenders(t *testing.T) {
	archives := os.Getenv("PUBLISHED_CHARTS")
	if archives == "" {
		t.Skip("PUBLISHED_CHARTS names no folder with published archives of the GitLab chart")
	}

	valuesFile, err := filepath.Abs("../../../test/helm/testdata/gitlab-long-values.yaml")
	if err != nil {
		t.Fatal(err)
	}

	const limit = 18
	got := countRenders(t, archives+"/gitlab-10.2.4.tgz", archives+"/gitlab-10.3.0.tgz", valuesFile)
	if got > limit {
		t.Errorf("the upgrade takes %d renders, want at most %d", got, limit)
	}
}

// Each object has its own changed value, which a diff could trace with a trial render.
func TestMoreObjectsTakeNoFurtherRenders(t *testing.T) {
	const validateRenders = 4 // The old and the new values are rendered as an install and as an upgrade.
	const diffRenders = validateRenders + 16

	for _, objects := range []int{32, 160} {
		t.Run(fmt.Sprintf("%d objects", objects), func(t *testing.T) {
			var values strings.Builder
			for i := range objects {
				fmt.Fprintf(&values, "  app%d: %s\n", i, Changed("slow", "fast"))
			}
			template := "{{ range $name, $mode := .Values.modes }}\n" +
				configMapWithMode("'{{ $name }}'", "'{{ $mode }}'") + "{{ end }}\n"
			dir := WebChart(template).With(Files{"values.yaml": "modes:\n" + values.String()}).Write(t)
			upgrade := workspace.HelmUpgrade{
				Chart:       dir + "/new/charts/web",
				ValuesFiles: []string{dir + "/new/values.yaml"},
				BaseValues:  []string{dir + "/old/values.yaml"},
			}

			if got := countValidateRenders(t, upgrade); got != validateRenders {
				t.Errorf("renders of validate = %d, want %d", got, validateRenders)
			}

			run, counter := openCountingRenders(t, upgrade)
			if _, _, err := run.Review(t.Context()); err != nil {
				t.Fatal(err)
			}
			if got := counter.renders.Load(); got != diffRenders {
				t.Errorf("renders of diff = %d, want %d", got, diffRenders)
			}
		})
	}
}

// countRenders runs "helm validate" on an upgrade that keeps its values. All paths are absolute.
func countRenders(t *testing.T, oldChart, newChart, valuesFile string) int32 {
	t.Helper()

	return countValidateRenders(t, workspace.HelmUpgrade{
		Chart:       newChart,
		ValuesFiles: []string{valuesFile},
		BaseChart:   oldChart,
		BaseValues:  []string{valuesFile},
	})
}

func openCountingRenders(t *testing.T, upgrade workspace.HelmUpgrade) (*workspace.HelmRun, *countingRenderer) {
	t.Helper()

	counter := &countingRenderer{renderer: render.NewInProcess()}
	upgrade.Name, upgrade.Namespace = "gitlab", "gitlab"
	upgrade.Renderer = counter

	w := workspace.New(systemIn(t, t.TempDir(), nil), workspace.Options{KubeVersion: "1.37.2"}, noOtherCheckers)
	run, err := w.OpenHelm(upgrade)
	if err != nil {
		t.Fatal(err)
	}

	return run, counter
}

func countValidateRenders(t *testing.T, upgrade workspace.HelmUpgrade) int32 {
	t.Helper()

	run, counter := openCountingRenders(t, upgrade)
	result, err := run.Validate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range result.Entries {
		if entry.HasError() {
			t.Fatalf("the upgrade is refused: %v", entry.Findings)
		}
	}

	return counter.renders.Load()
}

// countingRenderer counts every run of the templates.
type countingRenderer struct {
	renderer *render.InProcess
	renders  atomic.Int32
}

func (c *countingRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	c.renders.Add(1)
	return c.renderer.Render(ctx, req)
}

func (c *countingRenderer) Probe(ctx context.Context, req render.Request) (string, error) {
	c.renders.Add(1)
	return c.renderer.Probe(ctx, req)
}
