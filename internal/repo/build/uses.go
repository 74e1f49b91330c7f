package build

import (
	"reflect"
	"slices"
)

// Use is one source of an Application that applies a file or a build. Several Applications often apply one folder, each to its cluster
// or namespace, and the folder is built once for all of them.
type Use struct {
	By *Resource
	// Source is the index of the source.
	Source int
	// Uncertain says that only Argo CD knows whether the Application exists.
	Uncertain bool
}

// use notes a use of a file or a build, and returns its Application.
func (r *run) use(name string, use Use) *Resource {
	same := func(other Use) bool {
		return other.Source == use.Source && other.By.Cluster == use.By.Cluster && other.By.name() == use.By.name() && reflect.DeepEqual(other.By.Object, use.By.Object)
	}
	if r.result.Uses == nil {
		r.result.Uses = map[string][]Use{}
	}
	if i := slices.IndexFunc(r.result.Uses[name], same); i >= 0 {
		return r.result.Uses[name][i].By
	}
	r.result.Uses[name] = append(r.result.Uses[name], use)
	return use.By
}
