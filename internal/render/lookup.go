package render

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
)

// recorder answers lookup from what the request holds and notes every question.
type recorder struct {
	found map[LookupKey]map[string]any
	asked map[LookupKey]struct{}
}

func newRecorder(found map[LookupKey]map[string]any) *recorder {
	return &recorder{found: found, asked: map[LookupKey]struct{}{}}
}

// keys returns what was asked, sorted.
func (r *recorder) keys() []LookupKey {
	return slices.SortedFunc(maps.Keys(r.asked), func(a, b LookupKey) int {
		return cmp.Or(
			cmp.Compare(a.APIVersion, b.APIVersion), cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name),
		)
	})
}

// lookup is the template function.
func (r *recorder) lookup(apiVersion, kind, namespace, name string) map[string]any {
	key := LookupKey{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name}
	r.asked[key] = struct{}{}
	if live, ok := r.found[key]; ok {
		return runtime.DeepCopyJSON(live) // Templates may change what they are given.
	}
	return map[string]any{}
}
