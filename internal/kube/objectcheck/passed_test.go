package objectcheck_test

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

// Passed remembers the objects that had no problem, to skip their next check.
func TestCacheOfPassedObjectsNeverHidesAProblem(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	cache := objectcheck.NewPassed()

	var valid, invalid int
	for range 1000 {
		service := randomService(random)
		cluster := objectcheck.Target{Literal: random.IntN(2) == 0}
		want := objectcheck.Check(t.Context(), service, cluster)

		got := cache.Check(t.Context(), service, cluster)

		if len(got) == 0 && len(want) == 0 {
			valid++
			continue
		}
		invalid++
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("cached problems of %v = %v, want %v", service.Object, got, want)
		}
	}

	if min(valid, invalid) < 20 {
		t.Errorf("checked %d valid and %d invalid Services, want at least 20 of each", valid, invalid)
	}
}

// randomService returns a Service that lists one port once or twice. Its values are easily confused, as 80 and "80".
func randomService(random *rand.Rand) *unstructured.Unstructured {
	values := []any{int64(80), "80", 80.5, "http", "${port}", nil, true, []any{}, map[string]any{}}
	port := map[string]any{"port": values[random.IntN(len(values))], "name": values[random.IntN(len(values))]}
	ports := []any{port}
	if random.IntN(2) == 0 {
		ports = append(ports, port)
	}

	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1",
		"kind":       "Service",
		"metadata":   map[string]any{"name": "web"},
		"spec":       map[string]any{"ports": ports},
	}}
}
