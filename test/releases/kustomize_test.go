package releases

import (
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	helmvalues "helm.sh/helm/v4/pkg/cli/values"
	"helm.sh/helm/v4/pkg/getter"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

// helm stands in for the program: it keeps the values files that Kustomize hands to Helm.
const helm = `#!/bin/sh
case $1 in
version) echo v4.2.4 ;;
template)
  while [ $# -gt 0 ]; do
    if [ "$1" = -f ]; then i=1$i; cp "$2" "$PORTCULLIS_HANDED/$i.yaml"; fi
    shift
  done
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n' ;;
esac
`

// TestAKustomizationHasTheValuesThatKustomizeHandsToHelm compares what the templates of the chart would see.
func TestAKustomizationHasTheValuesThatKustomizeHandsToHelm(t *testing.T) {
	log.SetOutput(io.Discard)
	merged, refused := 0, 0
	program := store(t, t.TempDir(), "helm", helm)
	if err := os.Chmod(program, 0o700); err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(250) {
		dir, handed := t.TempDir(), t.TempDir()
		t.Setenv("PORTCULLIS_HANDED", handed)
		files, entry := randomInflation(t, rand.New(rand.NewPCG(seed, 4)), dir)
		err := kustomize(program, dir)
		opened, opening := chart.FromFiles(files, chart.DefaultLimits())
		if opening != nil {
			t.Fatal(opening)
		}
		got := kustomizationValues(t, dir, entry, opened)
		failed := finding.Verdict{Faults: got.Faults}.Refused()
		if failed != (err != nil) {
			t.Fatalf("seed %d: Kustomize says %v, and the gate %v\n%s", seed, err, got.Faults, contentOf(t, dir))
		}
		if failed {
			refused++
			continue
		}
		merged++
		names, _ := filepath.Glob(filepath.Join(handed, "*.yaml"))
		slices.Sort(names)
		want, err := (&helmvalues.Options{ValueFiles: names}).MergeValues(getter.Providers{})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(seen(t, files, want), seen(t, files, got.Effective.Values())); diff != "" {
			t.Fatalf("seed %d: -Kustomize +gate:\n%s\n%s", seed, diff, contentOf(t, dir))
		}
	}
	if merged < 100 || refused < 50 {
		t.Errorf("%d merged and %d refused: the generator is out of balance", merged, refused)
	}
}

// randomInflation writes a kustomization file with one chart, which lies beside it. It returns the files of the chart.
func randomInflation(t *testing.T, r *rand.Rand, dir string) ([]chart.File, map[string]any) {
	t.Helper()
	valuesText := func() string {
		text, err := yaml.Marshal(randomMap(r, 2))
		if err != nil {
			t.Fatal(err)
		}
		if r.IntN(12) == 0 {
			return "# nothing yet\n"
		}
		if r.IntN(2) == 0 { // A key without a value is no null for Kustomize.
			return strings.ReplaceAll(string(text), ": null\n", ":\n")
		}
		return string(text)
	}
	files := []chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")}, {Name: "values.yaml", Data: []byte(valuesText())},
	}
	for _, f := range files {
		store(t, dir, "charts/web/"+f.Name, string(f.Data))
	}
	entry := map[string]any{"name": "web", "releaseName": "web"}
	if r.IntN(2) == 0 {
		entry["valuesFile"] = "values.yaml"
		store(t, dir, "values.yaml", valuesText())
	}
	if r.IntN(4) > 0 {
		entry["valuesInline"] = randomMap(r, 2)
	}
	if mode := []string{"", "", "override", "merge", "replace", "wrong"}[r.IntN(6)]; mode != "" {
		entry["valuesMerge"] = mode
	}
	var additional []any
	for i := range r.IntN(3) {
		name := fmt.Sprintf("more-%d.yaml", i)
		if additional = append(additional, name); r.IntN(10) > 0 {
			store(t, dir, name, valuesText())
		}
	}
	if additional != nil {
		entry["additionalValuesFiles"] = additional
	}
	store(t, dir, "kustomization.yaml", jsonOf(t, map[string]any{"helmCharts": []any{entry}}))
	return files, entry
}

func kustomize(program, dir string) error {
	plugins := types.DisabledPluginConfig()
	plugins.HelmConfig = types.HelmConfig{Enabled: true, Command: program}
	_, err := krusty.MakeKustomizer(&krusty.Options{PluginConfig: plugins}).Run(filesys.MakeFsOnDisk(), dir)
	return err
}

func kustomizationValues(t *testing.T, dir string, entry map[string]any, c *chart.Chart) gitops.Values {
	t.Helper()
	u := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "metadata": map[string]any{"name": "."},
		"helmCharts": []any{entry},
	}}
	releases, _ := gitops.Releases(u, folder{os.DirFS(dir)})
	return releases[0].Values(c)
}

// seen are the values that the templates of a chart see. A null is the same to them as none.
func seen(t *testing.T, files []chart.File, given map[string]any) any {
	t.Helper()
	all, err := helmValues(t, files, given)
	if err != nil {
		t.Fatal(err)
	}
	return withoutNulls(plain(t, all))
}

// withoutNulls leaves out keys that are null: templates read them as they read keys that are not there.
func withoutNulls(value any) any {
	table, ok := value.(map[string]any)
	for key, below := range table {
		if table[key] = withoutNulls(below); below == nil {
			delete(table, key)
		}
	}
	if ok {
		return table
	}
	return value
}

func contentOf(t *testing.T, dir string) string {
	t.Helper()
	var out strings.Builder
	for _, pattern := range []string{"*.yaml", "charts/web/values.yaml"} {
		names, _ := filepath.Glob(filepath.Join(dir, pattern))
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			fmt.Fprintf(&out, "--- %s\n%s\n", filepath.Base(name), text)
		}
	}
	return out.String()
}
