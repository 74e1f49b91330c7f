package build

import (
	"context"
	"maps"
	"slices"
)

// Reapply builds what one resource applies, from the files that the result was built from. The
// resource may be that of another revision, and it comes first in the new result. Held are
// ConfigMaps and Secrets that replace those of its cluster. Rendered replaces Options.Rendered.
// Calls must not overlap.
func (r *Result) Reapply(
	ctx context.Context,
	resource Resource,
	held []map[string]any,
	rendered []Rendered,
) (*Result, error) {
	again := r.run
	undo := again.objects.forNow()
	defer undo()
	for _, object := range held {
		again.objects.add(resource.Cluster, object)
	}

	// Nothing else starts a build, and no file is left to the caller.
	again.starts = nil
	again.unreadable = nil
	again.dirs = nil
	again.options.Files = nil
	again.options.Clusters = nil
	resource.AppliedBy = nil
	resource.BuiltBy = ""
	again.options.Rendered = rendered
	if err := again.pass(ctx, []*start{{resource: &resource}}); err != nil {
		return nil, err
	}

	for _, dir := range slices.Sorted(maps.Keys(again.chartUses)) {
		again.addUsedCharts(dir)
	}

	out := again.result
	out.run = again
	isUpdate := func(found Resource) bool { return found.updates(&resource) }
	out.HasReapplied = slices.ContainsFunc(out.Resources, isUpdate)
	out.Resources = slices.DeleteFunc(out.Resources, isUpdate)
	out.Resources = slices.Insert(out.Resources, 0, resource)
	out.sort()
	return out, nil
}

// updates reports whether the resource is a newer form of one that applies itself, or follows from that form.
func (r Resource) updates(root *Resource) bool {
	for at := &r; at != nil && at != root; at = at.AppliedBy {
		if at.name() == root.name() {
			return true
		}
	}
	return false
}
