package build

import (
	"maps"
	"slices"
)

// FormerRoots returns the root Flux Kustomizations of the base revision that still read their folders
// in this revision, although its files no longer show that. Pass them to Build in Options.FormerRoots.
//
// There are two cases. A root that was created outside Git keeps running after the last Kustomization has been
// removed from its folder. A root whose spec.path is changed learns the new path from its old folder.
//
// FormerRoots is not safe for concurrent use.
func (r *Result) FormerRoots(base *Result) []*Resource {
	return slices.Concat(r.findLostImpliedRoots(base), r.findMovedRoots(base))
}

// findLostImpliedRoots returns the implied roots of the base whose folders still exist but now have no owner.
func (r *Result) findLostImpliedRoots(base *Result) []*Resource {
	rootsByDir := map[string]*Resource{}
	for _, resource := range base.Resources {
		if owner := resource.AppliedBy; owner != nil && owner.Implied {
			rootsByDir[owner.dir] = owner
		}
	}

	plainFiles := slices.Collect(maps.Values(r.Files))
	for _, resource := range slices.Concat(r.Resources, plainFiles) {
		if resource.AppliedBy != nil {
			delete(rootsByDir, resource.dir)
		}
	}

	var lost []*Resource
	for _, dir := range slices.Sorted(maps.Keys(rootsByDir)) {
		if r.run.repository.isDir(dir) {
			lost = append(lost, rootsByDir[dir])
		}
	}
	return lost
}

// findMovedRoots returns the self-applying roots of the base to which their folder now gives another path.
func (r *Result) findMovedRoots(base *Result) []*Resource {
	var moved []*Resource
	for _, resource := range base.Resources {
		if !resource.isSelfApplyingRoot() || r.hasSameRoot(resource) {
			continue
		}

		root := &Resource{
			Object:  resource.AppliedBy.Object,
			Cluster: resource.Cluster,
			origins: resource.AppliedBy.origins,
			dir:     resource.dir,
		}
		if redirected, _ := r.run.buildFormerFolder(root); redirected != nil {
			moved = append(moved, root)
		}
	}
	return moved
}

// hasSameRoot reports whether the result has a self-applying root with the same name and folder.
func (r *Result) hasSameRoot(root Resource) bool {
	return slices.ContainsFunc(r.Resources, func(other Resource) bool {
		return other.dir == root.dir && other.isSelfApplyingRoot() && other.name() == root.name()
	})
}

// isSelfApplyingRoot reports whether the resource is a Flux Kustomization that is applied only by itself.
func (r Resource) isSelfApplyingRoot() bool {
	owner := r.AppliedBy
	if owner == nil || owner.AppliedBy != nil || owner.Implied {
		return false
	}
	return isFluxKustomization(r.Object) && owner.name() == r.name()
}

// buildMovedRoot builds the new folder of the former root that has moved away from dir.
// It returns false if there is no such root.
func (r *run) buildMovedRoot(cluster, dir string) bool {
	for _, root := range r.options.FormerRoots {
		if root.Implied || root.dir != dir {
			continue
		}

		redirected, formerBuild := r.buildFormerFolder(root)
		if redirected == nil {
			continue
		}

		r.building = Gap{Cluster: cluster, Owner: redirected.resource}
		r.recordTransitionalBuild(formerBuild)
		r.buildFlux(cluster, redirected)
		return true
	}
	return false
}

// buildFormerFolder builds the current files with the spec of a former root.
// If that build gives the root another path, redirected is the root with its new spec. Otherwise it is nil.
func (r *run) buildFormerFolder(root *Resource) (redirected *fluxKustomization, build folderBuild) {
	kustomization, err := readFlux(root)
	if err != nil {
		return nil, folderBuild{}
	}

	source, failure := r.resolveSource(root.Cluster, kustomization)
	if failure != nil {
		return nil, folderBuild{}
	}

	build = r.buildFluxFolder(source, kustomization)
	return r.findRedirect(root.Cluster, kustomization, source, build), build
}

// recordTransitionalBuild reports the problems of a folder that a cluster only applies on the way to its new folder,
// and keeps its files from starting further builds.
func (r *run) recordTransitionalBuild(build folderBuild) {
	for _, f := range build.folders {
		for _, name := range f.reads {
			// A mistake in a Flux Kustomization keeps the root from moving,
			// so the caller must check that file, as it does after a failed build.
			if slices.ContainsFunc(r.startsByFile[name], (*startPoint).isFluxKustomization) {
				r.failedFiles[name] = true
			} else {
				r.result.Consumed[name] = true
			}
		}

		for _, problem := range f.problems {
			r.reportProblem(problem)
		}
	}
}
