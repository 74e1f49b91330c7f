package changechecks_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/render"
	. "github.com/portcullis-operator/portcullis/test/changes"
)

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

// countRenders runs "helm validate" on an upgrade that keeps its values. All paths are absolute.
func countRenders(t *testing.T, oldChart, newChart, valuesFile string) int32 {
	t.Helper()
	counter := &countingRenderer{renderer: render.NewInProcess()}
	w := workspace.New(systemIn(t, t.TempDir(), nil), workspace.Options{KubeVersion: "1.37.2"}, noOtherCheckers)
	run, err := w.OpenHelm(workspace.HelmUpgrade{
		Name:        "gitlab",
		Namespace:   "gitlab",
		Chart:       newChart,
		ValuesFiles: []string{valuesFile},
		BaseChart:   oldChart,
		BaseValues:  []string{valuesFile},
		Renderer:    counter,
	})
	if err != nil {
		t.Fatal(err)
	}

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

func noOtherCheckers(*workspace.Workspace) lint.Checkers { return nil }

// The new chart names ".global" once less, and a text block mounts a ConfigMap that the chart does not render.
func TestLongValuesTakeNoFurtherRenders(t *testing.T) {
	const volumes = "volumes: |\n  [{name: theme, configMap: {name: company-theme}}]\n"

	renders := func(keys int) int32 {
		var written, data strings.Builder
		for i := range keys {
			fmt.Fprintf(&written, "  key%d: value%[1]d\n", i)
			fmt.Fprintf(&data, "key%d: '{{ .Values.global.key%[1]d }}', ", i)
		}

		settings := ConfigMap(data.String() + "legacy: '<<{{ .Values.global.legacy }}|none>>'")
		web := PodOf("Deployment", "web", "volumes: {{ trim .Values.volumes }} ")
		files := Bumped(Chart(settings+web), "global: {}")
		dir := files.With(Files{"values.yaml": volumes + "global:\n" + written.String()}).Write(t)

		return countRenders(t, dir+"/old/charts/web", dir+"/new/charts/web", dir+"/new/values.yaml")
	}

	const want = 4 // Each chart is rendered as an install and as an upgrade.
	for _, keys := range []int{2, 400} {
		if got := renders(keys); got != want {
			t.Errorf("%d values take %d renders, want %d", keys, got, want)
		}
	}
}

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
