package build

import (
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// isTopPath reports whether spec.path of a Flux Kustomization means the top folder of its source, as "" and "./" do.
func isTopPath(specPath string) bool {
	return path.Clean("/"+specPath) == "/"
}

// topKustomizations returns the Flux Kustomizations that apply the top folder of their source.
// All other start points must already be linked.
//
// A base often leaves spec.path out, and each cluster patches its own in. Taken as written, such a Kustomization
// would apply the whole repository, and so become the root of every cluster.
func (r *run) topKustomizations() []*startPoint {
	var top []*startPoint
	for _, start := range r.starts {
		if !start.isFluxKustomization() || !isTopPath(start.flux.Spec.Path) {
			continue
		}

		patchesPath := func(parent *startPoint) bool {
			return slices.Contains(parent.included, start) && r.patchesPathOf(parent, start.flux)
		}
		if !slices.ContainsFunc(r.starts, patchesPath) {
			top = append(top, start)
		}
	}
	return top
}

// patchesPathOf reports whether the build of an overlay or a Flux Kustomization moves a Kustomization that it includes
// away from the top folder. If that build fails, a path that is left out is taken to be patched in.
func (r *run) patchesPathOf(parent *startPoint, written *fluxKustomization) bool {
	build := r.runKustomizeFor(parent)
	if build.err != nil {
		return written.Spec.Path == ""
	}

	keepsTopPath := func(output built) bool {
		return isTopPath(values.StringAt(output.object, "spec", "path"))
	}
	return !slices.ContainsFunc(findBuiltKustomizations(build.resources, written.Metadata.Name), keepsTopPath)
}

// findBuiltKustomizations returns the Flux Kustomizations of a build that were written with a name. The build may have
// added a prefix or a suffix, so the shortest match wins: "shop" is built as "east-shop", not as "east-shop-themes".
func findBuiltKustomizations(resources []built, writtenName string) []built {
	byLength := map[int][]built{}
	for _, output := range resources {
		name := values.StringAt(output.object, "metadata", "name")
		if isFluxKustomization(output.object) && strings.Contains(name, writtenName) {
			byLength[len(name)] = append(byLength[len(name)], output)
		}
	}
	if len(byLength) == 0 {
		return nil
	}

	shortest := slices.Min(slices.Collect(maps.Keys(byLength)))
	return byLength[shortest]
}

// runKustomizeFor builds the folder of an overlay or of a Flux Kustomization, and adds nothing to the result.
func (r *run) runKustomizeFor(start *startPoint) folderBuild {
	if start.isOverlay() {
		return r.buildFolder(start.dir, func() *folder { return r.prepareFluxFolder(location{dir: start.dir}) })
	}

	source, failure := r.resolveSource(start.cluster, start.flux)
	if failure != nil {
		return folderBuild{err: errors.New(failure.reason)}
	}
	return r.buildFluxFolder(source, start.flux)
}
