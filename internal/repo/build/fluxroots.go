package build

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fluxLayout infers which folders of a repository are the entry points of Flux clusters.
//
// "flux bootstrap" commits a Kustomization that names the entry point, but Terraform and other installers
// may not. Flux reads subfolders too, so the Kustomizations in production/apps and production/infra
// can belong to one cluster, "production", although no file says so.
type fluxLayout struct {
	*run

	// kustomizationsBelow holds the Flux Kustomizations in each folder and its subfolders.
	kustomizationsBelow map[string][]*startPoint
	// hasRoot is true for a folder that directly holds a Flux Kustomization which nothing applies.
	hasRoot map[string]bool
	// reserved holds the folders that are or contain the known entry point of a cluster.
	reserved map[string]bool
	// outermostClusters caches the results of outermostClusterFolder.
	outermostClusters map[string]string
	// repeatsName caches the results of repeatsKustomizationName.
	repeatsName map[string]bool
}

// assignFluxClusters gives the same cluster to the roots that one Flux installation reads.
// A root is an overlay or a resource that nothing else in the repository applies.
func (r *run) assignFluxClusters(roots []*startPoint) {
	layout := r.newFluxLayout(roots)
	for _, root := range roots {
		if root.isOverlay() {
			layout.assignOverlay(root)
		} else if root.isFluxKustomization() && !root.isInOwnPath() {
			layout.assignKustomization(root)
		}
	}
}

// newFluxLayout indexes the Flux Kustomizations, and reserves the folders whose clusters are already known.
func (r *run) newFluxLayout(roots []*startPoint) fluxLayout {
	layout := fluxLayout{
		run:                 r,
		kustomizationsBelow: map[string][]*startPoint{},
		hasRoot:             map[string]bool{},
		reserved:            map[string]bool{},
		outermostClusters:   map[string]string{},
		repeatsName:         map[string]bool{},
	}

	for _, cluster := range r.options.Clusters {
		for _, entryPoint := range cluster.Paths {
			layout.reserve(entryPoint)
		}
	}

	for _, start := range r.starts {
		switch {
		case start.isInOwnPath():
			layout.reserve(start.appliedDir)
		case start.isFluxKustomization():
			for dir := path.Dir(start.file); dir != "."; dir = path.Dir(dir) {
				layout.kustomizationsBelow[dir] = append(layout.kustomizationsBelow[dir], start)
			}
		case !start.isOverlay():
			// Only a FluxInstance has this field.
			layout.reserve(values.StringAt(start.resource.Object, "spec", "sync", "path"))
		}
	}

	for _, root := range roots {
		if root.isFluxKustomization() {
			layout.hasRoot[path.Dir(root.file)] = true
		}
	}

	layout.reserveVariants(roots)
	return layout
}

// reserve keeps a path and all folders above it from being taken for a further cluster.
func (l fluxLayout) reserve(entryPoint string) {
	for dir := path.Join(".", entryPoint); dir != "." && !l.reserved[dir]; dir = path.Dir(dir) {
		l.reserved[dir] = true
	}
}

// reserveVariants reserves the common folder of two overlays that include the same Flux Kustomization,
// because such overlays are for different clusters.
func (l fluxLayout) reserveVariants(roots []*startPoint) {
	lastIncludedBy := map[*startPoint]*startPoint{}
	for _, root := range roots {
		if !root.isOverlay() {
			continue
		}

		for _, included := range root.included {
			if !included.isFluxKustomization() {
				continue
			}
			if other := lastIncludedBy[included]; other != nil && other != root {
				l.reserve(commonFolder(other.dir, root.dir))
			}
			lastIncludedBy[included] = root
		}
	}
}

// assignOverlay sets the cluster of a root overlay that includes Flux Kustomizations.
func (l fluxLayout) assignOverlay(root *startPoint) {
	// An overlay such as clusters/a/flux-system belongs to the cluster that it bootstraps,
	// even if the folder of that cluster does not list it.
	for _, included := range root.included {
		if included.isInOwnPath() && isAtOrBelow(root.dir, included.appliedDir) {
			root.cluster = included.cluster
			return
		}
	}

	if slices.ContainsFunc(root.included, (*startPoint).isFluxKustomization) {
		l.assignByFolder(root, root.dir)
	}
}

// assignKustomization sets the cluster of a root Flux Kustomization in a plain file.
func (l fluxLayout) assignKustomization(root *startPoint) {
	dir := path.Dir(root.file)
	if l.repository.kustomizationFile(dir) != "" {
		// The kustomization file of the folder does not list the root, so it is no part of that cluster.
		root.cluster = l.clusterName(root.file)
		return
	}
	l.assignByFolder(root, dir)
}

// assignByFolder names the cluster of a root in dir. If Flux could apply the whole folder of that cluster,
// the folder is later built in place of the root.
func (l fluxLayout) assignByFolder(root *startPoint, dir string) {
	if !l.mayBeOneCluster(dir) {
		return
	}

	clusterDir := cmp.Or(l.outermostClusterFolder(path.Dir(dir)), dir)
	root.cluster = l.clusterName(clusterDir)

	appliesPartOfFolder := func(start *startPoint) bool {
		return start.appliedDir != "" && isAtOrBelow(start.appliedDir, clusterDir)
	}
	if clusterDir == root.dir || slices.ContainsFunc(l.starts, appliesPartOfFolder) {
		return
	}

	// A change cannot move a root that is in no file, even if the whole folder builds after it.
	startedInside := func(former *Resource) bool {
		isInside := former.dir != clusterDir && isAtOrBelow(former.dir, clusterDir)
		return former.Implied && former.Cluster == root.cluster && isInside
	}
	if slices.ContainsFunc(l.options.FormerRoots, startedInside) {
		return
	}

	build := l.buildFolder(clusterDir, func() *folder { return l.prepareFluxFolder(location{dir: clusterDir}) })
	if build.err != nil && l.includesPartTwice(build.root) {
		return
	}

	buildsCleanly := build.err == nil && len(build.folders[0].skipped) == 0
	if buildsCleanly || convention.Clusters.In(path.Dir(clusterDir)) {
		root.clusterDir = clusterDir
	}
}

// includesPartTwice reports whether one overlay of a folder builds on another part of that folder, as
// clusters/edge/overlays/public does on clusters/edge/base. Flux then starts from the overlay, and not from the folder.
// If a change adds such a reference to a folder that built, Options.FormerRoots keeps the folder as the root.
func (l fluxLayout) includesPartTwice(cluster *folder) bool {
	isPart := func(name string) bool {
		return slices.Contains(cluster.bases, name) || slices.Contains(cluster.reads, name)
	}
	usesPart := func(f *folder) bool {
		return slices.ContainsFunc(f.bases, isPart) || slices.ContainsFunc(f.reads, isPart)
	}

	folders, _ := l.closure(cluster) // An error is reported when the broken overlay is built.
	return slices.ContainsFunc(folders[1:], usesPart)
}

// outermostClusterFolder returns the outermost folder at or above dir that looks like one cluster, or "".
func (l fluxLayout) outermostClusterFolder(dir string) string {
	if outermost, found := l.outermostClusters[dir]; found {
		return outermost
	}
	if !l.mayBeOneCluster(dir) || l.repository.kustomizationFile(dir) != "" {
		return ""
	}

	outermost := l.outermostClusterFolder(path.Dir(dir))
	if outermost == "" && l.looksLikeCluster(dir) {
		outermost = dir
	}

	l.outermostClusters[dir] = outermost
	return outermost
}

// mayBeOneCluster reports whether nothing rules out that a folder is the entry point of a single cluster.
func (l fluxLayout) mayBeOneCluster(dir string) bool {
	if dir == "." || l.reserved[dir] || !l.isRequested(dir) || convention.Clusters.Is(path.Base(dir)) {
		return false
	}

	repeats, found := l.repeatsName[dir]
	if !found {
		repeats = l.repeatsKustomizationName(dir)
		l.repeatsName[dir] = repeats
	}
	return !repeats
}

// repeatsKustomizationName reports whether two folders at or below dir have a Kustomization of the same name.
// Those belong to different clusters.
func (l fluxLayout) repeatsKustomizationName(dir string) bool {
	folderByName := map[string]string{}
	for _, start := range l.kustomizationsBelow[dir] {
		name := start.flux.key()
		if other, found := folderByName[name]; found && other != path.Dir(start.file) {
			return true
		}
		folderByName[name] = path.Dir(start.file)
	}
	return false
}

// looksLikeCluster reports whether there is evidence that the subfolders of a folder belong to one cluster.
func (l fluxLayout) looksLikeCluster(dir string) bool {
	if l.hasRoot[dir] || l.isSplitInto(dir, l.isLayer) {
		return true
	}

	// A folder such as clusters/eu is named like a cluster, but it is several if it holds staging and production.
	if !l.isSplitInto(dir, convention.IsEnvironment) {
		if convention.IsCluster(dir) || l.sharesNameWithSibling(dir) {
			return true
		}
	}

	return l.hasDependencyAcrossSubfolders(dir)
}

// isLayer reports whether a folder holds a root and is named like a part of a cluster, such as apps or infra.
func (l fluxLayout) isLayer(dir string) bool {
	return convention.Layers.Is(path.Base(dir)) && l.hasRoot[dir]
}

// isSplitInto reports whether the Kustomizations of a folder are spread over several subfolders that all match.
func (l fluxLayout) isSplitInto(dir string, matches func(subfolder string) bool) bool {
	subfolders := map[string]bool{}
	for _, start := range l.kustomizationsBelow[dir] {
		subfolders[childTowards(dir, start.file)] = true
	}
	return len(subfolders) > 1 && every(slices.Collect(maps.Keys(subfolders)), matches)
}

// sharesNameWithSibling reports whether a folder and one beside it have a Kustomization of the same name,
// as the folders of two clusters would.
func (l fluxLayout) sharesNameWithSibling(dir string) bool {
	names := map[string]bool{}
	for _, start := range l.kustomizationsBelow[dir] {
		names[start.flux.key()] = true
	}

	return slices.ContainsFunc(l.starts, func(start *startPoint) bool {
		hasSameName := start.isFluxKustomization() && names[start.flux.key()]
		return hasSameName && isAtOrBelow(start.file, path.Dir(dir)) && !isAtOrBelow(start.file, dir)
	})
}

// hasDependencyAcrossSubfolders reports whether the dependsOn of a Kustomization in one subfolder
// names a Kustomization that only another subfolder has.
func (l fluxLayout) hasDependencyAcrossSubfolders(dir string) bool {
	for _, start := range l.kustomizationsBelow[dir] {
		subfolder := childTowards(dir, start.file)
		for _, dependency := range values.MapsAt(start.resource.Object, "spec", "dependsOn") {
			name := values.StringAt(dependency, "name")
			if l.hasKustomization(dir, name) && !l.hasKustomization(subfolder, name) {
				return true
			}
		}
	}
	return false
}

func (l fluxLayout) hasKustomization(dir, name string) bool {
	return slices.ContainsFunc(l.kustomizationsBelow[dir], func(start *startPoint) bool {
		return start.flux.Metadata.Name == name
	})
}

// impliedRoot returns a stand-in for the Kustomization that an installer such as Terraform creates for a folder
// like clusters/production. It returns nil if the folder is not a cluster's, or if the repository defines its root.
func (r *run) impliedRoot(cluster, dir string, build folderBuild) *Resource {
	if !convention.Clusters.In(path.Dir(dir)) || slices.ContainsFunc(build.resources, installsFlux) {
		return nil
	}

	hasWrittenRoot := slices.ContainsFunc(r.starts, func(start *startPoint) bool {
		return start.isInOwnPath() && start.appliedDir != "." && isAtOrBelow(dir, start.appliedDir)
	})
	if hasWrittenRoot {
		return nil
	}

	// Flux keeps reading the folder after a change has removed its last Kustomization.
	hadImpliedRoot := slices.ContainsFunc(r.options.FormerRoots, func(root *Resource) bool {
		return root.Implied && root.dir == dir
	})
	hasKustomization := slices.ContainsFunc(build.resources, func(output built) bool {
		return isFluxKustomization(output.object)
	})
	if !hadImpliedRoot && !hasKustomization {
		return nil
	}

	root := flux.NewRootKustomization("GitRepository", flux.DefaultRoot, flux.DefaultRoot, "./"+dir)
	return &Resource{Object: root, Cluster: cluster, Inputs: build.inputs, Settled: true, Implied: true, dir: dir}
}

// installsFlux reports whether an object is the Kustomization "flux-system" or a FluxInstance.
func installsFlux(output built) bool {
	if isFluxKustomization(output.object) {
		return values.StringAt(output.object, "metadata", "name") == flux.DefaultRoot
	}
	return deploy.KindIn(output.object) == flux.KindInstance
}
