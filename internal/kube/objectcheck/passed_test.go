package objectcheck_test

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

func TestPassedNeverHidesAProblem(t *testing.T) {
	random, passed, clean := rand.New(rand.NewPCG(1, 2)), objectcheck.NewPassed(), map[bool]int{}
	values := []any{int64(80), "80", 80.5, "http", "${port}", nil, true, []any{}, map[string]any{}}
	for range 1000 {
		port := map[string]any{"port": values[random.IntN(len(values))], "name": values[random.IntN(len(values))]}
		u := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Service", "metadata": map[string]any{"name": "web"},
			"spec": map[string]any{"ports": []any{port, port}[random.IntN(2):]},
		}}
		target := objectcheck.Target{Literal: random.IntN(2) == 0}
		want := objectcheck.Check(t.Context(), u, target)
		if got := passed.Check(t.Context(), u, target); len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
			t.Fatalf("%v: got %v, want %v", u.Object, got, want)
		}
		clean[len(want) == 0]++
	}
	if clean[true] < 20 || clean[false] < 20 {
		t.Errorf("the objects are too much alike: %v", clean)
	}
}
