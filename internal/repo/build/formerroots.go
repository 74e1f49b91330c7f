package build

import (
	"cmp"
	"maps"
	"slices"
)

// FormerRoots returns the roots of an earlier result that still read their folders here, although
// the files no longer say so: implied ones, and those that their own folder now sends to another.
// Calls must not overlap.
func (r *Result) FormerRoots(base *Result) []*Resource {
	return slices.Concat(r.lostRoots(base), r.movedRoots(base))
}

// lostRoots returns the implied roots of an earlier result whose folders still exist here, and that
// nothing applies any more.
func (r *Result) lostRoots(base *Result) []*Resource {
	roots := map[string]*Resource{}
	for _, resource := range base.Resources {
		if by := resource.AppliedBy; by != nil && by.Implied {
			roots[by.dir] = by
		}
	}
	for _, resource := range slices.Concat(r.Resources, slices.Collect(maps.Values(r.Files))) {
		if resource.AppliedBy != nil {
			delete(roots, resource.dir)
		}
	}
	maps.DeleteFunc(roots, func(dir string, _ *Resource) bool { return !r.run.repository.isDir(dir) })
	return slices.SortedFunc(maps.Values(roots), func(a, b *Resource) int { return cmp.Compare(a.dir, b.dir) })
}

// movedRoots returns the roots of an earlier result that applied themselves, and to which their
// folders here give another path.
func (r *Result) movedRoots(base *Result) []*Resource {
	var roots []*Resource
	for _, resource := range base.Resources {
		if !resource.isOwnRoot() {
			continue
		}

		stays := func(other Resource) bool {
			return other.dir == resource.dir && other.isOwnRoot() && other.name() == resource.name()
		}
		root := &Resource{
			Object:  resource.AppliedBy.Object,
			Cluster: resource.Cluster,
			origins: resource.AppliedBy.origins,
			dir:     resource.dir,
		}
		if slices.ContainsFunc(r.Resources, stays) {
			continue
		}
		if next, _ := r.run.nextSpec(root); next != nil {
			roots = append(roots, root)
		}
	}

	return roots
}

// isOwnRoot reports whether the resource is a Flux Kustomization that only it applies.
func (r Resource) isOwnRoot() bool {
	by := r.AppliedBy
	return by != nil && by.AppliedBy == nil && !by.Implied && isFluxKustomization(r.Object) && by.name() == r.name()
}

// nextSpec returns a former root with the other path that its folder now gives it, or nil, and the
// build of that folder.
func (r *run) nextSpec(root *Resource) (*fluxKustomization, kustomized) {
	k, err := readFlux(root)
	if err != nil {
		return nil, kustomized{}
	}
	from, stop := r.sourceFolder(root.Cluster, k)
	if stop != nil {
		return nil, kustomized{}
	}
	b := r.kustomizedFlux(from, k)
	return r.redirected(root.Cluster, k, from, b), b
}

// followMove builds the new folder of the root that has moved away from a folder, and reports
// whether there is such a root.
func (r *run) followMove(cluster, dir string) bool {
	for _, root := range r.options.FormerRoots {
		if root.Implied || root.dir != dir {
			continue
		}
		if next, old := r.nextSpec(root); next != nil {
			r.building = Gap{Cluster: cluster, Owner: next.resource}
			r.passThrough(old)
			r.buildFlux(cluster, next)
			return true
		}
	}
	return false
}

// passThrough reports the problems of a build that a cluster applies only on its way. Its files
// start no builds. Those with Flux Kustomizations are left to the caller, like the files of a build
// that failed: a mistake there keeps the root from moving.
func (r *run) passThrough(b kustomized) {
	for _, f := range b.folders {
		for _, name := range f.reads {
			if slices.ContainsFunc(r.inFile[name], func(s *start) bool { return s.flux != nil }) {
				r.failed[name] = true
			} else {
				r.result.Consumed[name] = true
			}
		}
		for _, problem := range f.problems {
			r.problem(problem)
		}
	}
}
