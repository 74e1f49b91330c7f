package build

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// TestNothingIsFetchedAndNoProcessIsStarted has a server behind every URL and a trap behind every program that Kustomize
// would start.
func TestNothingIsFetchedAndNoProcessIsStarted(t *testing.T) {
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusNotFound)
	}))
	t.Cleanup(server.Close)
	bin, trap := t.TempDir(), filepath.Join(t.TempDir(), "started")
	for _, program := range []string{"git", "helm", "docker", "sh"} {
		if err := os.WriteFile(filepath.Join(bin, program), []byte("#!/bin/sh\necho $0 >> "+trap+"\nexit 1\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", bin)
	const plugin = "apiVersion: builtin\nkind: PatchTransformer\nmetadata: {name: a}\ntarget: {kind: Pod}\n"
	for name, text := range map[string]string{
		"a resource":                             "resources: [URL/a.yaml]",
		"a base":                                 "bases: [URL/org/repo.git]",
		"a base in short form":                   "resources: ['github.com/acme/base?ref=v1', 'git@github.com:acme/base.git', 'git::https://github.com/acme/base', 'github.com/acme/base']",
		"a base from a local file":               "resources: ['file:///tmp/repo']",
		"a component":                            "components: [URL/org/repo//component]",
		"a patch":                                "patches: [{path: URL/patch.yaml, target: {kind: Pod}}]",
		"an old patch":                           "patchesStrategicMerge: [URL/patch.yaml]",
		"a JSON patch":                           "patchesJson6902: [{path: URL/patch.yaml, target: {version: v1, kind: Pod, name: pod}}]",
		"a schema":                               "openapi: {path: URL/schema.json}",
		"a definition":                           "crds: [URL/crd.json]",
		"a configuration":                        "configurations: [URL/configuration.yaml]",
		"a replacement":                          "replacements: [{path: URL/replacement.yaml}]",
		"a generated ConfigMap":                  "configMapGenerator: [{name: a, files: [URL/a, b=URL/b], envs: [URL/c], env: URL/d}]",
		"a generated Secret":                     "secretGenerator: [{name: a, files: [URL/a, b=URL/b], envs: [URL/c]}]",
		"a chart":                                "helmCharts: [{name: web, repo: URL, version: 1.0.0}]",
		"an old chart":                           "helmChartInflationGenerator: [{chartName: web, chartRepoUrl: URL}]",
		"a transformer behind a URL":             "transformers: [URL/transformer.yaml]",
		"a transformer that reads":               "transformers: [reads.yaml]",
		"a transformer in other case":            "transformers: [case.yaml]",
		"a transformer in line":                  "transformers:\n- |\n  " + strings.ReplaceAll(plugin, "\n", "\n  ") + "path: URL/patch.yaml",
		"a transformer that is taken for a base": "transformers:\n- |\n  file:///x?ref=--upload-pack=started&z: 1\n  apiVersion: builtin\n  kind: LabelTransformer",
		"a transformer with a name for a base":   "transformers:\n- |\n  URL/x.git?ref=a&z: 1\n  apiVersion: builtin\n  kind: LabelTransformer\n  metadata: {name: a}",
		"a generator that reads":                 "generators: [generator.yaml]",
		"a generator that is a program":          "generators: [program.yaml]",
		"a generator with a container":           "generators: [container.yaml]",
		"a validator":                            "validators: [reads.yaml]",
		"a key in other case":                    "Resources: [URL/a.yaml]",
		"a base of the base":                     "resources: [nested]",
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{
				"apps/kustomization.yaml":        "resources: [pod.yaml]\n" + text + "\n",
				"apps/pod.yaml":                  "apiVersion: v1\nkind: Pod\nmetadata: {name: pod}\n",
				"apps/nested/kustomization.yaml": "resources: [URL/a.yaml]\n",
				"apps/reads.yaml":                plugin + "path: URL/patch.yaml\n",
				"apps/case.yaml":                 plugin + "Path: URL/patch.yaml\n",
				"apps/generator.yaml":            "apiVersion: builtin\nkind: ConfigMapGenerator\nmetadata: {name: a}\nfiles: [URL/a]\n",
				"apps/program.yaml":              "apiVersion: v1\nkind: Gen\nmetadata:\n  name: a\n  annotations:\n    config.kubernetes.io/function: |\n      exec: {path: sh}\n",
				"apps/container.yaml":            "apiVersion: v1\nkind: Gen\nmetadata:\n  name: a\n  annotations:\n    config.kubernetes.io/function: |\n      container: {image: a}\n",
			}
			if strings.HasPrefix(text, "resources") {
				files["apps/kustomization.yaml"] = text + "\n"
			}
			for file, content := range files {
				files[file] = strings.ReplaceAll(content, "URL", server.URL)
			}
			result := buildOf(t, files, "apps")
			for _, r := range result.Resources {
				r.Position(nil)
			}
			if len(result.Skipped)+len(result.Problems) == 0 {
				t.Error("it is left out in silence")
			}
			if n := requests.Swap(0); n > 0 {
				t.Errorf("%d requests", n)
			}
			if started, err := os.ReadFile(trap); err == nil {
				t.Errorf("started %s", started)
			}
		})
	}
}
