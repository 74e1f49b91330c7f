package build

import (
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestFoldersWithoutTransformersGiveWhatKustomizeGives(t *testing.T) {
	random, shortcuts := rand.New(rand.NewPCG(1, 2)), 0
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	document := func() string {
		return "apiVersion: v1\nkind: " + pick("ConfigMap", "Namespace", "Pod") + "\nmetadata:\n  name: " + pick("a", "b", "c") + "\n" +
			pick("", "  namespace: default\n", "  namespace: x\n", "  labels: {}\n", "  labels: {a: 1}\n") +
			pick("", "", "  annotations:\n", "  annotations: {a: 1, b: true, c: null}\n", "  annotations: {config.kubernetes.io/local-config: 'true'}\n") +
			pick("", "data: {a: yes, b: 010, c: 1e3, d: 2001-01-01, e: ~}\n", "x: &x {a: 1}\nz: {<<: *x}\n", "data:\n  a: |\n    b\n", "data: {22: a}\n")
	}
	for range 300 {
		files := map[string]string{
			"a/kustomization.yaml": "resources: " + pick("[../b, a.yaml]", "[a.yaml, ../b]", "[../b]", "[../b, ../b]"), "a/a.yaml": document(),
			"b/kustomization.yaml": "resources: [b.yaml]", "b/b.yaml": document() + pick("", "---\n", "---\n"+document()),
		}
		r := newRun(repositoryOf(files), Options{})
		folders, _ := r.closure(r.folder("a"))
		got, ok := r.untransformed(folders)
		if !ok {
			continue
		}
		shortcuts++
		want, err := copiedBuild(folders[0], folders, func(c copied) []byte { return c.text })
		if err != nil || !slices.EqualFunc(got, want, func(a built, b resource) bool { return reflect.DeepEqual(a.object, b.object) }) {
			t.Fatalf("%q\ngot  %v\nwant %v, %v", files, got, want, err)
		}
	}
	if shortcuts < 50 {
		t.Errorf("only %d inputs were compared", shortcuts)
	}
}

func TestAMapWithTooManyKeysIsNamed(t *testing.T) {
	var text strings.Builder
	for i := range maxKeys + 1 {
		fmt.Fprintf(&text, "    k%d: 1\n", i)
	}
	result := buildOf(t, map[string]string{"a/kustomization.yaml": "resources: [a.yaml]", "a/a.yaml": release + text.String()}, ".")
	if len(result.Skipped) != 1 || !strings.Contains(result.Skipped[0].Reason, "limit of 10000 keys") || len(result.Problems) > 0 {
		t.Errorf("skipped %v, problems %v", result.Skipped, result.Problems)
	}
}

// BenchmarkGrowth reports the cost of 2,000 Flux Kustomizations over that of 200. Linear growth is 10.
func BenchmarkGrowth(b *testing.B) {
	folders, spent := map[int]string{200: b.TempDir(), 2000: b.TempDir()}, map[int]time.Duration{}
	for count, dir := range folders {
		files := map[string]string{"clusters/a/sync.yaml": syncOf("a")}
		for i := range count {
			name := "app" + index(i)
			files["clusters/a/"+name+".yaml"] = strings.NewReplacer("name: apps", "name: "+name, "./apps", "./apps/"+name).Replace(apps)
			files["apps/"+name+"/kustomization.yaml"], files["apps/"+name+"/web.yaml"] = "resources: [web.yaml]\nnamespace: "+name, base
		}
		if err := os.CopyFS(dir, repositoryOf(files)); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		for count, dir := range folders {
			start := time.Now()
			if result, err := Build(b.Context(), os.DirFS(dir), []string{"."}, Options{}); err != nil || len(result.Resources) != 2*count+2 {
				b.Fatalf("wrong result for %d: %v", count, err)
			}
			spent[count] += time.Since(start)
		}
	}
	b.ReportMetric(float64(spent[2000])/float64(spent[200]), "ratio")
}
