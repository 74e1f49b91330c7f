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

// fluxLayout finds the folders that Flux is pointed at from outside the repository, as by
// Terraform. Flux reads their subfolders too.
type fluxLayout struct {
	*run
	// below are the Flux Kustomizations in and below each folder, and hasRoot the folders with one
	// that nothing applies.
	below   map[string][]*start
	hasRoot map[string]bool
	// taken are the folders that are or hold the known entry point of a cluster.
	taken map[string]bool
	// folders remembers the answers of folderAround.
	folders map[string]string
}

// placeFluxRoots gives the roots that one Flux reads the same cluster.
func (r *run) placeFluxRoots(roots []*start) {
	layout := r.fluxLayout(roots)
	for _, s := range roots {
		bootstrap := slices.IndexFunc(s.leads, func(lead *start) bool {
			return lead.liesInItsPath() && isBelow(s.dir, lead.applies)
		})
		switch {
		case s.liesInItsPath():
		case s.resource == nil && bootstrap >= 0: // The folder of its cluster does not list this one.
			s.cluster = s.leads[bootstrap].cluster
		case s.flux != nil && r.repository.kustomizationFile(path.Dir(s.file)) != "":
			s.cluster = r.relative(s.file) // Its folder does not list it, so it is no part of that cluster.
		case s.flux != nil:
			layout.place(s, path.Dir(s.file))
		case s.resource == nil && slices.ContainsFunc(s.leads, func(lead *start) bool { return lead.flux != nil }):
			layout.place(s, s.dir)
		}
	}
}

// liesInItsPath reports whether the start is a Flux Kustomization in the folder that it applies, as
// that of flux bootstrap is.
func (s *start) liesInItsPath() bool { return s.applies != "" && isBelow(s.file, s.applies) }

// isBootstrap reports whether the start is the Kustomization with which flux bootstrap makes a folder apply itself.
func (s *start) isBootstrap() bool {
	if !s.liesInItsPath() {
		return false
	}
	return s.flux.Metadata.Name == flux.DefaultRoot || path.Base(s.file) == "gotk-sync.yaml"
}

// pointsAtClusterOf reports whether the start applies the folder of a bootstrap Kustomization from
// outside. A folder further up may be the rest of the same cluster, unless both Kustomizations have
// one name. An overlay that includes it may patch its path.
func (s *start) pointsAtClusterOf(lead *start) bool {
	if s.applies == "" || !lead.isBootstrap() || isBelow(s.file, lead.applies) {
		return false
	}
	return isBelow(s.applies, lead.applies) || (isBelow(lead.applies, s.applies) && s.flux.key() == lead.flux.key())
}

func (r *run) fluxLayout(roots []*start) fluxLayout {
	l := fluxLayout{r, map[string][]*start{}, map[string]bool{}, map[string]bool{}, map[string]string{}}
	take := func(entry string) {
		for dir := path.Join(".", entry); dir != "." && !l.taken[dir]; dir = path.Dir(dir) {
			l.taken[dir] = true
		}
	}
	for _, cluster := range r.options.Clusters {
		for _, entry := range cluster.Paths {
			take(entry)
		}
	}

	for _, s := range r.starts {
		switch {
		case s.liesInItsPath():
			take(s.applies)
		case s.flux != nil:
			for dir := path.Dir(s.file); dir != "."; dir = path.Dir(dir) {
				l.below[dir] = append(l.below[dir], s)
			}
		case s.resource != nil:
			take(values.StringAt(s.resource.Object, "spec", "sync", "path")) // Only a FluxInstance has one.
		}
	}

	for _, s := range roots {
		if s.flux != nil {
			l.hasRoot[path.Dir(s.file)] = true
		}
	}

	for _, dir := range foldersOfVariants(roots) {
		take(dir)
	}

	return l
}

// foldersOfVariants returns those with two overlays that build on the same Flux Kustomization, and
// so are for different clusters.
func foldersOfVariants(roots []*start) (folders []string) {
	lastUser := map[*start]*start{}
	for _, s := range roots {
		for _, lead := range s.leads {
			if s.resource != nil || lead.flux == nil {
				continue
			}
			if other := lastUser[lead]; other != nil && other != s {
				folders = append(folders, commonFolder(other.dir, s.dir))
			}
			lastUser[lead] = s
		}
	}
	return folders
}

// place names the cluster of a root in a folder, and makes the root build the whole folder of that
// cluster if Flux could.
func (l fluxLayout) place(s *start, dir string) {
	if !l.mayBeOneCluster(dir) {
		return
	}

	top := cmp.Or(l.folderAround(dir), dir)
	s.cluster = l.relative(top)
	appliesAPart := func(k *start) bool { return k.applies != "" && isBelow(k.applies, top) }
	if top == s.dir || slices.ContainsFunc(l.starts, appliesAPart) {
		return
	}

	whole := l.kustomized(top, func() *folder { return l.sourced(location{dir: top}) })
	builds := whole.err == nil && len(whole.folders[0].skipped) == 0
	if convention.Clusters.In(path.Dir(top)) || builds {
		s.whole = top
	}
}

// folderAround returns the outermost folder above another one that is one cluster, empty for none.
func (l fluxLayout) folderAround(dir string) string {
	above := path.Dir(dir)
	found, known := l.folders[above]
	if known || !l.mayBeOneCluster(above) || l.repository.kustomizationFile(above) != "" {
		return found
	}
	if l.hasRoot[above] || l.isNamedAsCluster(above) || l.holdsLayers(above) || l.repeatsItsNeighbour(above) ||
		l.subfoldersDepend(above) {
		found = above
	}
	l.folders[above] = cmp.Or(l.folderAround(above), found)
	return l.folders[above]
}

// mayBeOneCluster is false for a folder with two Kustomizations of one name, which are those of different clusters.
func (l fluxLayout) mayBeOneCluster(dir string) bool {
	if dir == "." || l.taken[dir] || !l.wasAsked(dir) || convention.Clusters.Is(path.Base(dir)) {
		return false
	}
	folders := map[string]string{}
	for _, s := range l.below[dir] {
		if first, repeated := folders[s.flux.key()]; repeated && first != path.Dir(s.file) {
			return false
		}
		folders[s.flux.key()] = path.Dir(s.file)
	}
	return true
}

// isNamedAsCluster reports whether the name or the place of a folder is that of a cluster, and it
// holds more than environments.
func (l fluxLayout) isNamedAsCluster(dir string) bool {
	return convention.IsCluster(dir) && !l.holdsEnvironments(dir)
}

// holdsLayers reports whether all Kustomizations of a folder lie in several subfolders that are
// named like the parts of one cluster.
func (l fluxLayout) holdsLayers(dir string) bool {
	return l.holdsOnly(dir, func(subfolder string) bool {
		return convention.Layers.Is(path.Base(subfolder)) && l.hasRoot[subfolder]
	})
}

// repeatsItsNeighbour reports whether a folder beside this one has a Kustomization of the same
// name, as another cluster would.
func (l fluxLayout) repeatsItsNeighbour(dir string) bool {
	own := map[string]bool{}
	for _, s := range l.below[dir] {
		own[s.flux.key()] = true
	}
	isRepeat := func(s *start) bool {
		return s.flux != nil && own[s.flux.key()] && isBelow(s.file, path.Dir(dir)) && !isBelow(s.file, dir)
	}
	return !l.holdsEnvironments(dir) && slices.ContainsFunc(l.starts, isRepeat)
}

// holdsEnvironments reports whether all Kustomizations of a folder lie in several subfolders that
// are named like environments.
func (l fluxLayout) holdsEnvironments(dir string) bool {
	return l.holdsOnly(dir, convention.IsEnvironment)
}

func (l fluxLayout) holdsOnly(dir string, fits func(subfolder string) bool) bool {
	subfolders := map[string]bool{}
	for _, s := range l.below[dir] {
		subfolders[stepTowards(dir, s.file)] = true
	}
	return len(subfolders) > 1 && every(slices.Collect(maps.Keys(subfolders)), fits)
}

// stepTowards returns the entry of a folder that is or holds a path below it.
func stepTowards(dir, name string) string {
	for path.Dir(name) != dir {
		name = path.Dir(name)
	}
	return name
}

// subfoldersDepend reports whether a Kustomization depends on one that only another subfolder has.
func (l fluxLayout) subfoldersDepend(dir string) bool {
	for _, s := range l.below[dir] {
		subfolder := stepTowards(dir, s.file)
		for _, dependency := range values.MapsAt(s.resource.Object, "spec", "dependsOn") {
			isMeant := func(other *start) bool {
				return other.flux.Metadata.Name == values.StringAt(dependency, "name")
			}
			if slices.ContainsFunc(l.below[dir], isMeant) && !slices.ContainsFunc(l.below[subfolder], isMeant) {
				return true
			}
		}
	}
	return false
}

// impliedRoot returns the Kustomization that applies the folder of a cluster and is not in the
// repository. It is nil for other folders.
func (r *run) impliedRoot(cluster, dir string, b kustomized) *Resource {
	holdsKustomization := slices.ContainsFunc(r.options.FormerRoots, func(root *Resource) bool {
		return root.Implied && root.dir == dir
	})
	for _, resource := range b.resources {
		isBootstrap := isFluxKustomization(resource.object) &&
			values.StringAt(resource.object, "metadata", "name") == flux.DefaultRoot
		if isBootstrap || deploy.KindIn(resource.object) == flux.KindInstance {
			return nil
		}
		holdsKustomization = holdsKustomization || isFluxKustomization(resource.object)
	}

	isWritten := slices.ContainsFunc(r.starts, func(s *start) bool {
		return s.liesInItsPath() && s.applies != "." && isBelow(dir, s.applies)
	})
	if isWritten || !holdsKustomization || !convention.Clusters.In(path.Dir(dir)) {
		return nil
	}

	root := flux.NewRootKustomization("GitRepository", flux.DefaultRoot, flux.DefaultRoot, "./"+dir)
	return &Resource{Object: root, Cluster: cluster, Inputs: b.inputs, Settled: true, Implied: true, dir: dir}
}
