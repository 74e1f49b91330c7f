package build

import (
	"context"
	"maps"
	"slices"
)

// Reapply builds only the objects that one Flux or Argo CD resource applies, using the files of this result.
// The resource may come from another revision. That shows what happens if a controller reads a new commit
// before its own spec has been updated.
//
// The overrides are ConfigMaps and Secrets that replace their namesakes in the resource's cluster for this call,
// and rendered replaces Options.Rendered. The resource itself comes first in the returned Resources.
// Reapply is not safe for concurrent use.
func (r *Result) Reapply(
	ctx context.Context,
	resource Resource,
	overrides []map[string]any,
	rendered []Rendered,
) (*Result, error) {
	rerun := r.run

	restoreObjects := rerun.objects.forNow()
	defer restoreObjects()
	for _, object := range overrides {
		rerun.objects.add(resource.Cluster, object)
	}

	// The resource becomes the only root of the pass.
	resource.AppliedBy = nil
	resource.BuiltBy = ""
	rerun.forgetStartPoints()
	rerun.options.Rendered = rendered
	if err := rerun.runPass(ctx, []*startPoint{{resource: &resource}}); err != nil {
		return nil, err
	}

	for _, dir := range slices.Sorted(maps.Keys(rerun.chartUses)) {
		rerun.addChartUses(dir)
	}

	// A resource that applies itself has built its own next version, which belongs to a later reconcile.
	result := rerun.result
	isFromNextVersion := func(other Resource) bool { return other.comesFromNextVersionOf(&resource) }
	result.HasReapplied = slices.ContainsFunc(result.Resources, isFromNextVersion)
	result.Resources = slices.DeleteFunc(result.Resources, isFromNextVersion)

	result.Resources = slices.Insert(result.Resources, 0, resource)
	result.run = rerun
	result.sortByPosition()
	return result, nil
}

// forgetStartPoints clears everything that would start a build or leave a file for the caller to read.
// The parsed files and the cached builds are kept.
func (r *run) forgetStartPoints() {
	r.starts = nil
	r.unreadable = nil
	r.dirs = nil
	r.options.Files = nil
	r.options.Clusters = nil
}

// comesFromNextVersionOf reports whether the resource, or one of its owners below root,
// has the same kind, namespace and name as root.
func (r Resource) comesFromNextVersionOf(root *Resource) bool {
	for current := &r; current != nil && current != root; current = current.AppliedBy {
		if current.name() == root.name() {
			return true
		}
	}
	return false
}
