// Package releases compares what the gate says of Flux and Argo CD releases with the programs that install them.
package releases

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/fluxcd/pkg/apis/meta"
	"github.com/fluxcd/pkg/chartutil"
	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// source is what the values of a HelmRelease come from.
type source struct {
	values     map[string]any
	references []meta.ValuesReference
	data       map[string]string
}

// TestAHelmReleaseHasTheValuesThatFluxMerges: a single value never takes the place of one of spec.values here, since releases of Flux
// differ in which of the two wins.
func TestAHelmReleaseHasTheValuesThatFluxMerges(t *testing.T) {
	merged, refused := 0, 0
	for seed := range uint64(2000) {
		from := randomSource(rand.New(rand.NewPCG(seed, 1)))
		want, err := fluxValues(t, from)
		got := ownValues(t, from)
		failed := finding.Verdict{Faults: got.Faults}.Refused()
		if failed != (err != nil) {
			t.Fatalf("seed %d: Flux says %v, and the gate %v\n%s", seed, err, got.Faults, jsonOf(t, from.data))
		}
		if failed {
			refused++
			continue
		}
		merged++
		if diff := cmp.Diff(plain(t, want), plain(t, got.Effective.Values())); diff != "" {
			t.Fatalf("seed %d: -Flux +gate:\n%s\n%s\n%+v", seed, diff, jsonOf(t, from.data), from.references)
		}
	}
	if merged < 500 || refused < 100 {
		t.Errorf("%d merged and %d refused: the generator is out of balance", merged, refused)
	}
}

func fluxValues(t *testing.T, from source) (map[string]any, error) {
	t.Helper()
	held := &corev1.ConfigMap{Data: from.data}
	held.Namespace, held.Name = "apps", "values"
	client := fake.NewClientBuilder().WithObjects(held).Build()
	return chartutil.ChartValuesFromReferences(t.Context(), logr.Discard(), client, "apps", runtime.DeepCopyJSON(from.values), from.references...)
}

func ownValues(t *testing.T, from source) gitops.Values {
	t.Helper()
	var references []any
	for _, r := range from.references {
		references = append(references, plain(t, r))
	}
	u := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": map[string]any{"name": "web", "namespace": "apps"},
		"spec": map[string]any{"values": runtime.DeepCopyJSON(from.values), "valuesFrom": references},
	}}
	releases, _ := gitops.Releases(u, held{from.data})
	return releases[0].Values(nil)
}

// held are the facts of a cluster with one ConfigMap.
type held struct{ data map[string]string }

// Resource returns the ConfigMap.
func (h held) Resource(_, kind, namespace, name string) map[string]any {
	if kind != "ConfigMap" || namespace != "apps" || name != "values" {
		return nil
	}
	data := map[string]any{}
	for key, text := range h.data {
		data[key] = text
	}
	return map[string]any{"data": data}
}

// Repository returns no files.
func (held) Repository(string, string) (remote.Tree, error) { return remote.Tree{}, remote.ErrNoFiles }

func randomSource(r *rand.Rand) source {
	from := source{values: randomMap(r, 3), data: map[string]string{}}
	for i := range 1 + r.IntN(4) {
		key, ref := fmt.Sprintf("key%d", i), meta.ValuesReference{Kind: "ConfigMap", Name: "values", ValuesKey: fmt.Sprintf("key%d", i)}
		switch r.IntN(3) {
		case 0:
			text, _ := yaml.Marshal(randomMap(r, 3))
			from.data[key] = string(text)
		case 1:
			from.data[key] = []string{"", "a: b: c", "- a", "text", "null", "a: 1\na: 2"}[r.IntN(6)]
			ref.Optional = r.IntN(2) == 0
		default:
			ref.TargetPath = []string{"single", "deep.er.value", `with\.dot`, "list[1]", "list[0].name", "bad[", "deep.list[2]"}[r.IntN(7)]
			ref.Literal = r.IntN(4) == 0
			from.data[key] = []string{
				"5", "true", "null", "", `"5"`, "'x'", "'", `"a'`, "{x,y}", "x,other=z", `a\b`, "a=b", "[1]", "{", "two\nlines", "08", "1e3", "99999999999999999999",
			}[r.IntN(18)]
		}
		if r.IntN(8) == 0 {
			delete(from.data, key)
			ref.Optional = r.IntN(2) == 0
		}
		from.references = append(from.references, ref)
	}
	return from
}

// randomMap returns values below the keys a to d.
func randomMap(r *rand.Rand, depth int) map[string]any {
	out := map[string]any{}
	for range r.IntN(4) {
		out[string(rune('a'+r.IntN(4)))] = randomValue(r, depth-1)
	}
	return out
}

func randomValue(r *rand.Rand, depth int) any {
	if depth > 0 && r.IntN(2) == 0 {
		return randomMap(r, depth)
	}
	return []any{nil, "", "text", true, int64(3), 1.5, []any{}, []any{"a", map[string]any{"b": int64(1)}}, map[string]any{}}[r.IntN(9)]
}

func plain(t *testing.T, value any) any {
	t.Helper()
	var out any
	if err := json.Unmarshal([]byte(jsonOf(t, value)), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func jsonOf(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
