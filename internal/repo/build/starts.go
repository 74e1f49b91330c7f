package build

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// startPoint is a place where a build can begin: an overlay, or a resource in a file that applies others.
// Start points form a graph, because an overlay includes its bases and resources, and a Flux Kustomization
// includes its folder. The roots of that graph are where the clusters begin.
type startPoint struct {
	// dir is the folder of an overlay. It is empty for a resource.
	dir string
	// resource is the Flux or Argo CD resource. It is nil for an overlay.
	resource *Resource
	// file holds the resource.
	file string
	// flux is the decoded resource if it is a Flux Kustomization, and otherwise nil.
	flux *fluxKustomization
	// appliedDir is the folder that the Flux Kustomization applies, if it was found.
	appliedDir string

	// cluster names the cluster that the start point belongs to if it is a root.
	cluster string
	// clusterDir, if set, is the folder of that whole cluster, which is built in place of the start point.
	clusterDir string
	// isPermanentRoot is true for the bootstrap Kustomization of a cluster whose folder another
	// Flux Kustomization applies too. It stays a root although it is included.
	isPermanentRoot bool

	// included are the start points in the build of this one, as far as the unpatched files show.
	included []*startPoint
}

// name returns the file of the resource, or the folder of the overlay.
func (s *startPoint) name() string {
	return cmp.Or(s.file, s.dir)
}

func (s *startPoint) isOverlay() bool {
	return s.resource == nil
}

func (s *startPoint) isFluxKustomization() bool {
	return s.flux != nil
}

// isInOwnPath reports whether the start point is a Flux Kustomization inside the folder that it applies.
func (s *startPoint) isInOwnPath() bool {
	return s.appliedDir != "" && isAtOrBelow(s.file, s.appliedDir)
}

// isBootstrap reports whether the start point is the self-applying Kustomization that "flux bootstrap" writes.
func (s *startPoint) isBootstrap() bool {
	if !s.isInOwnPath() {
		return false
	}
	return s.flux.Metadata.Name == flux.DefaultRoot || path.Base(s.file) == "gotk-sync.yaml"
}

// appliesClusterOf reports whether other is a bootstrap Kustomization, and s applies its folder from outside.
// An overlay never counts, because it may patch the path of the bootstrap Kustomization.
func (s *startPoint) appliesClusterOf(other *startPoint) bool {
	if s.appliedDir == "" || !other.isBootstrap() || isAtOrBelow(s.file, other.appliedDir) {
		return false
	}
	if isAtOrBelow(s.appliedDir, other.appliedDir) {
		return true
	}

	// A folder further up may be the rest of the same cluster, unless both Kustomizations have the same name.
	return isAtOrBelow(other.appliedDir, s.appliedDir) && s.flux.key() == other.flux.key()
}

// linkStartPoints fills in which start points the build of each start point includes.
func (r *run) linkStartPoints(ctx context.Context) error {
	overlays := map[string]*startPoint{}
	for _, start := range r.starts {
		if start.isOverlay() {
			overlays[start.dir] = start
		} else {
			r.startsByFile[start.file] = append(r.startsByFile[start.file], start)
		}
	}

	for _, start := range r.starts {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("read the manifests: %w", err)
		}

		if start.isOverlay() {
			start.included = r.startPointsIn(location{dir: start.dir}, overlays)
		} else if start.isFluxKustomization() && !isTopPath(start.flux.Spec.Path) {
			r.linkKustomization(start, overlays)
		}
	}

	for _, start := range r.topKustomizations() {
		r.linkKustomization(start, overlays)
	}

	for _, start := range r.starts {
		for _, included := range start.included {
			if start.appliesClusterOf(included) {
				included.isPermanentRoot = true
			}
		}
	}
	return nil
}

// linkKustomization resolves the folder of a Flux Kustomization, and links it to the start points in that folder.
func (r *run) linkKustomization(start *startPoint, overlays map[string]*startPoint) {
	source, failure := r.resolveSource(start.cluster, start.flux)
	if failure != nil {
		return // The failure is reported when the Kustomization is built.
	}

	start.appliedDir = source.dir
	if strings.HasPrefix(start.file, source.dir+"/") {
		start.cluster = r.clusterName(source.dir)
	}
	start.included = r.startPointsIn(source, overlays)
}

// startPointsIn returns the overlays and resources that the build of a folder includes.
func (r *run) startPointsIn(source location, overlays map[string]*startPoint) []*startPoint {
	folders, _ := r.closure(r.prepareFluxFolder(source)) // An error is reported when the folder is built.

	var included []*startPoint
	for _, f := range folders {
		if overlay := overlays[f.dir]; overlay != nil {
			included = append(included, overlay)
		}
		for _, name := range f.reads {
			included = append(included, r.startsByFile[name]...)
		}
	}
	return included
}

// Start points are built in the order of these ranks.
const (
	rankResource = iota
	rankOverlayWithResources
	rankPlainOverlay
)

func sortStartPoints(starts []*startPoint) {
	slices.SortStableFunc(starts, func(a, b *startPoint) int { return a.rank() - b.rank() })
}

func (s *startPoint) rank() int {
	switch {
	case !s.isOverlay():
		return rankResource
	case every(s.included, (*startPoint).isOverlay):
		return rankPlainOverlay
	default:
		return rankOverlayWithResources
	}
}

// findRoots returns the permanent roots and the start points that no other includes. If start points include
// each other, as a bootstrap Kustomization and its folder do, the first of them stands for the cycle.
func findRoots(starts []*startPoint) []*startPoint {
	all := depthFirstSearch{visited: map[*startPoint]bool{}}
	for _, start := range starts {
		all.visit(start)
	}

	// In reverse postorder, a start point comes before all that it includes, except within a cycle.
	// So it is a root if no earlier start point leads to it.
	fromRoots := depthFirstSearch{visited: map[*startPoint]bool{}}
	isRoot := map[*startPoint]bool{}
	for _, start := range slices.Backward(all.postorder) {
		isRoot[start] = start.isPermanentRoot || !fromRoots.visited[start]
		fromRoots.visit(start)
	}

	return copyWithout(starts, func(start *startPoint) bool { return !isRoot[start] })
}

// depthFirstSearch walks the graph of start points.
type depthFirstSearch struct {
	visited   map[*startPoint]bool
	postorder []*startPoint
}

func (d *depthFirstSearch) visit(start *startPoint) {
	if d.visited[start] {
		return
	}

	d.visited[start] = true
	for _, included := range start.included {
		d.visit(included)
	}
	d.postorder = append(d.postorder, start)
}
