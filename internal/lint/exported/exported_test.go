package exported_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/portcullis-operator/portcullis/internal/lint/exported"
)

func TestAsAppliedKeepsOnlyWhatTheEditCanChange(t *testing.T) {
	tests := []struct {
		name      string
		live      string
		manifest  string
		defaulted string
		want      string
	}{
		{
			name:     "the status and the metadata of the cluster",
			live:     `{metadata: {name: a, namespace: n, uid: u, finalizers: [f], labels: {team: x}}, status: {a: 1}}`,
			manifest: `{metadata: {name: a}}`,
			want:     `{metadata: {name: a, labels: {team: x}}}`,
		},
		{
			name:      "a default in a list, but not another value of a defaulted field",
			live:      `{spec: {mode: Restart, ports: [{port: 80, protocol: TCP}]}}`,
			manifest:  `{spec: {ports: [{port: 81}]}}`,
			defaulted: `{spec: {mode: Report, ports: [{port: 81, protocol: TCP}]}}`,
			want:      `{spec: {mode: Restart, ports: [{port: 80}]}}`,
		},
		{
			name:      "the canonical form of a quantity",
			live:      `{spec: {cpu: 500m, memory: 1Gi}}`,
			manifest:  `{spec: {cpu: "0.5", memory: 2048Mi}}`,
			defaulted: `{spec: {cpu: 500m, memory: 2Gi}}`,
			want:      `{spec: {cpu: "0.5", memory: 1Gi}}`,
		},
		{
			name:      "no misspelled field of the edit",
			live:      `{spec: {public: false}}`,
			manifest:  `{spec: {public: false, storageLimt: 5}}`,
			defaulted: `{spec: {public: false}}`,
			want:      `{spec: {public: false}}`,
		},
		{
			name:      "a null that the edit removes",
			live:      `{spec: {resources: null}}`,
			manifest:  `{spec: {}}`,
			defaulted: `{spec: {}}`,
			want:      `{spec: {resources: null}}`,
		},
		{
			name:     "the keys of a Secret that are written as stringData",
			live:     `{kind: Secret, data: {password: b2xk, other: b2xk}}`,
			manifest: `{kind: Secret, stringData: {password: new, added: new}}`,
			want:     `{kind: Secret, stringData: {password: old}, data: {other: b2xk}}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			live := &unstructured.Unstructured{Object: parse(t, tt.live)}
			edit := exported.Edit{Manifest: parse(t, tt.manifest), Defaulted: parse(t, tt.defaulted)}

			got := exported.AsApplied(live, edit)

			if diff := cmp.Diff(parse(t, tt.want), got.Object); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

// Whatever others add beside the fields of a client-side apply, the base is the manifest that was applied.
func TestAsAppliedReturnsTheLastAppliedManifest(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		applied := manifestWith(randomFields(random, "own"))
		edited := manifestWith(randomFields(random, "own"))

		record, err := json.Marshal(applied)
		if err != nil {
			t.Fatal(err)
		}
		live := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(applied)}
		live.SetUID("u")
		live.SetAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: string(record)})
		maps.Copy(live.Object["spec"].(map[string]any), randomFields(random, "foreign"))

		got := exported.AsApplied(live, exported.Edit{Manifest: edited})

		if diff := cmp.Diff(applied, got.Object); diff != "" {
			t.Fatalf("seed %d: -want +got:\n%s", seed, diff)
		}
	}
}

func manifestWith(spec map[string]any) map[string]any {
	return map[string]any{"metadata": map[string]any{"name": "a"}, "spec": spec}
}

// randomFields returns a tree of texts, lists and maps whose keys have a prefix.
func randomFields(random *rand.Rand, prefix string) map[string]any {
	fields := map[string]any{}
	for range random.IntN(4) {
		key := fmt.Sprint(prefix, random.IntN(3))
		switch random.IntN(3) {
		case 0:
			fields[key] = strconv.Itoa(random.IntN(2))
		case 1:
			fields[key] = []any{strconv.Itoa(random.IntN(2))}
		default:
			fields[key] = randomFields(random, prefix)
		}
	}
	return fields
}

func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	var content map[string]any
	if err := yaml.Unmarshal([]byte(text), &content); err != nil {
		t.Fatal(err)
	}
	return content
}
