// Package install renders the chart that installs the operator, with the values of its folder ci, for tests.
package install

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// Namespace is the one the chart is rendered for.
const Namespace = "portcullis-system"

// Folder returns where the chart is, from the root of the repository.
func Folder(root string) string { return filepath.Join(root, "charts", "portcullis") }

// Combinations returns the values that the chart is tested with, by name: the defaults, and each file of its folder ci.
func Combinations(tb testing.TB, root string) map[string]map[string]any {
	tb.Helper()
	files, err := filepath.Glob(filepath.Join(Folder(root), "ci", "*-values.yaml"))
	must(tb, err)
	if len(files) < 4 {
		tb.Fatalf("found only %d files of values", len(files))
	}
	out := map[string]map[string]any{"defaults": {}}
	for _, file := range files {
		values, err := chartutil.ReadValuesFile(file)
		must(tb, err)
		out[strings.TrimSuffix(filepath.Base(file), "-values.yaml")] = values
	}
	return out
}

// Render returns what each template gives. Values that the schema refuses are an error.
func Render(tb testing.TB, root string, values map[string]any) (map[string]string, error) {
	tb.Helper()
	return render(load(tb, root), values)
}

func render(c *helmchart.Chart, values map[string]any) (map[string]string, error) {
	release := chartutil.ReleaseOptions{Name: "portcullis", Namespace: Namespace, Revision: 1, IsInstall: true}
	all, err := chartutil.ToRenderValues(c, values, release, chartutil.DefaultCapabilities)
	if err != nil {
		return nil, err
	}
	return engine.Render(c, all)
}

// Objects returns the rendered objects, hooks included, ordered by template.
func Objects(tb testing.TB, root string, values map[string]any) []*unstructured.Unstructured {
	tb.Helper()
	rendered, err := Render(tb, root, values)
	must(tb, err)
	return decodeTemplates(tb, rendered)
}

// PresetObjects returns the objects of the chart harbor-operator with its defaults, hooks included.
func PresetObjects(tb testing.TB, root string) []*unstructured.Unstructured {
	tb.Helper()
	preset, err := loader.LoadDir(filepath.Join(root, "charts", "harbor-operator"))
	must(tb, err)
	must(tb, chartutil.ProcessDependencies(preset, nil))

	rendered, err := render(preset, nil)
	must(tb, err)
	return decodeTemplates(tb, rendered)
}

func decodeTemplates(tb testing.TB, rendered map[string]string) []*unstructured.Unstructured {
	tb.Helper()
	var out []*unstructured.Unstructured
	for _, name := range slices.Sorted(maps.Keys(rendered)) {
		if path.Ext(name) == ".yaml" {
			out = append(out, Decode(tb, []byte(rendered[name]))...)
		}
	}
	return out
}

// Decode reads the objects of a stream of documents.
func Decode(tb testing.TB, stream []byte) []*unstructured.Unstructured {
	tb.Helper()
	var out []*unstructured.Unstructured
	documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(stream), 4096)
	for {
		o := &unstructured.Unstructured{}
		err := documents.Decode(o)
		if errors.Is(err, io.EOF) {
			return out
		}
		must(tb, err)
		if len(o.Object) > 0 {
			out = append(out, o)
		}
	}
}

// Own opens the chart as the operator opens those of GitLab.
func Own(tb testing.TB, root string) *chart.Chart {
	tb.Helper()
	folder := os.DirFS(Folder(root))
	var files []chart.File
	must(tb, fs.WalkDir(folder, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasPrefix(name, "ci/") {
			return err
		}
		data, err := fs.ReadFile(folder, name)
		files = append(files, chart.File{Name: name, Data: data})
		return err
	}))
	opened, err := chart.FromFiles(files, chart.DefaultLimits())
	must(tb, err)
	return opened
}

func load(tb testing.TB, root string) *helmchart.Chart {
	tb.Helper()
	c, err := loader.LoadDir(Folder(root))
	must(tb, err)
	return c
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
