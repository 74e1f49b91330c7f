package build

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxPasses limits how often a run builds the whole repository. Each source in a chain of variables adds one pass.
const maxPasses = 5

// run holds the state of one call of Build.
//
// A run first discovers the start points, which are the overlays and the resources that apply others. It then builds
// them in passes, beginning with the roots, which nothing else includes. One pass is not always enough:
// a Flux Kustomization may need variables from a ConfigMap that only a later build generates.
type run struct {
	planner
	progress

	options Options
	// dirs are the folders that were passed to Build.
	dirs []string

	// starts are all start points.
	starts []*startPoint
	// startsByFile holds the start points that are resources, by their file.
	startsByFile map[string][]*startPoint
	// fluxFiles are the files that mention an API group of Flux.
	fluxFiles []string
	// ignoredByFlux holds the files that Flux leaves out of its source.
	ignoredByFlux map[string]bool
	// unreadable lists the Flux Kustomizations that have a field of the wrong type.
	unreadable []Skipped

	// objects holds the ConfigMaps, Secrets and Flux sources that any pass has found.
	objects *objects
	// builds holds the Kustomize builds by key. All clusters and passes share them.
	builds map[string]folderBuild
	// rendered holds the Options.Rendered by the digest of the Application that renders them.
	rendered map[memo.Digest][]Rendered
	// argoClusters holds the inferred cluster of each Argo CD root. It is nil until the roots are known.
	argoClusters map[string]string
	// guesses lists the Argo CD roots whose cluster is uncertain.
	guesses ClusterGuesses
	// ahead tracks the builds that run early to warm the cache.
	ahead lookahead
}

func newRun(files fs.FS, options Options) *run {
	options = options.withDefaults(files)

	clusterVariables := map[string]map[string]string{}
	for _, cluster := range options.Clusters {
		clusterVariables[cluster.Name] = cluster.Variables
	}

	return &run{
		repository: &repository{
			files: &mounts{checkout: files, resolver: options.Repositories},
			fetch: options.Fetch,
			known: map[string]*file{},
			cache: options.Cache,
		},
		folders:       map[string]*folder{},
		generated:     map[location]*folder{},
		ignores:       map[location]*remote.Ignore{},
		charts:        options.Charts,
		kustomize57:   options.Kustomize57,
		kustomize4:    options.Kustomize4,
		options:       options,
		builds:        map[string]folderBuild{},
		startsByFile:  map[string][]*startPoint{},
		ignoredByFlux: map[string]bool{},
		objects: &objects{
			known:    map[objectKey]map[string]any{},
			missing:  map[objectKey]bool{},
			disputed: map[objectKey]bool{},
			ofKind:   map[string][]objectKey{},
			declared: clusterVariables,
			secrets:  map[string]bool{},
		},
	}
}

// withDefaults fills in the options that a run uses without checking for nil.
func (o Options) withDefaults(files fs.FS) Options {
	if o.Repositories == nil {
		o.Repositories = &remote.Resolver{Own: remote.Checkout{Files: files}}
	}
	if o.Exclude == nil {
		o.Exclude = func(string) bool { return false }
	}
	if o.Kustomize57 == nil {
		o.Kustomize57 = func(string) (bool, bool) { return false, false }
	}
	if o.Cache == nil {
		o.Cache = &Cache{Memo: memo.New(nil, "")}
	}
	return o
}

// build discovers and builds everything below the given folders.
func (r *run) build(ctx context.Context, dirs []string) (*Result, error) {
	if err := r.discover(ctx, dirs); err != nil {
		return nil, err
	}

	sortStartPoints(r.starts)
	roots := findRoots(r.starts)
	r.ahead = lookahead{pendingRoots: slices.Clone(roots), kustomizeRuns: r.repository.cache.runs.Load()}
	r.assignFluxClusters(roots)

	if err := r.runPassesUntilStable(ctx, roots); err != nil {
		return nil, err
	}
	r.ahead.pendingRoots = nil // A later Reapply builds none of them.

	r.completeResult()
	return r.result, nil
}

// runPassesUntilStable repeats the pass as long as it learns something that would change its own result.
func (r *run) runPassesUntilStable(ctx context.Context, roots []*startPoint) error {
	chainedSources := map[objectKey]bool{}
	for pass := 0; pass < maxPasses+len(chainedSources); pass++ {
		objectsBefore := maps.Clone(r.objects.known)
		clear(r.objects.missing)
		ignoredBefore := len(r.ignoredByFlux)

		if err := r.runPass(ctx, roots); err != nil {
			return err
		}

		// The Argo CD roots are sorted into clusters once, as soon as it is clear which are really roots.
		foundFalseRoots := len(r.falseRoots) > 0
		foundArgoClusters := false
		if r.argoClusters == nil && !foundFalseRoots {
			r.argoClusters = r.assignArgoClusters()
			foundArgoClusters = len(r.argoClusters) > 0
		}

		changedSources := r.changedVariableSources(objectsBefore)
		maps.Copy(chainedSources, changedSources)

		foundMissingObjects := r.objects.resolved() || len(changedSources) > 0
		foundIgnoredFiles := len(r.ignoredByFlux) > ignoredBefore
		if !foundFalseRoots && !foundArgoClusters && !foundMissingObjects && !foundIgnoredFiles {
			return nil
		}

		roots = r.withFalseRootsLast(roots)
	}
	return nil
}

// changedVariableSources returns the objects of substituteFrom that the pass has built with other content than the
// pass before, because they use variables themselves. A Kustomization may have read them earlier in the pass.
func (r *run) changedVariableSources(before map[objectKey]map[string]any) map[objectKey]bool {
	changed := map[objectKey]bool{}
	for _, resource := range r.result.Resources {
		for _, source := range values.MapsAt(resource.Object, "spec", "postBuild", "substituteFrom") {
			key := keyIn(resource.Cluster, resource.Object)
			key.kind = values.StringAt(source, "kind")
			key.name = values.StringAt(source, "name")

			if before[key] != nil && !reflect.DeepEqual(before[key], r.objects.known[key]) {
				changed[key] = true
			}
		}
	}

	return changed
}

// withFalseRootsLast moves the roots that a later build included to the end, in reverse order.
// The next pass then reaches them through their owners first.
func (r *run) withFalseRootsLast(roots []*startPoint) []*startPoint {
	var trueRoots, falseRoots []*startPoint
	for _, root := range roots {
		if r.falseRoots[root.name()] {
			falseRoots = append(falseRoots, root)
		} else {
			trueRoots = append(trueRoots, root)
		}
	}

	slices.Reverse(falseRoots)
	return append(trueRoots, falseRoots...)
}

// runPass builds the declared clusters, then the roots, and then every start point that none of them has reached.
func (r *run) runPass(ctx context.Context, roots []*startPoint) error {
	r.progress = newProgress()
	r.ahead.seenResources = 0
	r.registerRendered()

	for _, skipped := range r.unreadable {
		r.reportSkipped(skipped)
	}

	for _, cluster := range r.options.Clusters {
		for _, name := range cluster.Paths {
			r.buildDeclaredPath(cluster.Name, path.Clean(name))
		}
	}
	if err := r.drainQueue(ctx); err != nil {
		return err
	}

	return r.buildUnreached(ctx, roots)
}

// registerRendered indexes the resources that the charts of Applications render, and queues all other rendered ones.
func (r *run) registerRendered() {
	r.rendered = map[memo.Digest][]Rendered{}
	for _, rendered := range r.options.Rendered {
		if rendered.By == nil {
			r.followRendered(rendered, nil)
			continue
		}

		parent := digestOfOwner(rendered.By)
		r.rendered[parent] = append(r.rendered[parent], rendered)
	}
}

// buildDeclaredPath builds one entry point of a declared cluster: a kustomization file, a folder or a manifest.
func (r *run) buildDeclaredPath(cluster, name string) {
	r.building = Gap{Cluster: cluster}

	switch {
	case r.repository.kustomizationFile(path.Dir(name)) == name:
		r.buildOverlay(cluster, path.Dir(name))
	case r.repository.isDir(name):
		r.buildOverlay(cluster, name)
	case r.firstVisit(cluster + " " + name):
		r.addFile(name, Resource{BuiltBy: name, Cluster: cluster})
	}
}

// isDeclared reports whether the user has declared a cluster in Options.Clusters.
func (r *run) isDeclared(cluster string) bool {
	_, declared := r.objects.declared[cluster]
	return declared
}

// buildUnreached builds the roots and then the other start points, skipping any that an earlier build has included.
func (r *run) buildUnreached(ctx context.Context, roots []*startPoint) error {
	// An overlay includes more than its bases do, so this order builds it before them.
	largestFirst := slices.Clone(r.starts)
	slices.SortStableFunc(largestFirst, func(a, b *startPoint) int { return len(b.included) - len(a.included) })

	// Only a declared cluster can take the place of a permanent root, and those are built by now.
	mustBuild := map[*startPoint]bool{}
	for _, root := range roots {
		mustBuild[root] = root.isPermanentRoot && !r.isReached(root)
	}

	started := map[*startPoint]bool{}
	for _, start := range slices.Concat(roots, largestFirst) {
		isCovered := r.isReached(start) && !mustBuild[start]
		if started[start] || isCovered || r.isIgnoredByFlux(start) {
			continue
		}

		started[start] = true
		r.enqueue(func() { r.buildStartPoint(start) })
		if err := r.drainQueue(ctx); err != nil {
			return err
		}

		// A permanent root must not count as a false root when a later build includes it.
		r.finished[start.name()] = !start.isPermanentRoot
	}

	return nil
}

// buildStartPoint builds an overlay or a resource as a root of its cluster.
func (r *run) buildStartPoint(start *startPoint) {
	switch {
	case start.clusterDir != "":
		r.buildOverlay(start.cluster, start.clusterDir)
	case start.isOverlay():
		r.buildOverlay(cmp.Or(r.argoClusters[start.dir], start.cluster), start.dir)
	case start.isFluxKustomization():
		r.result.Files[start.file] = Resource{Cluster: start.cluster}
		r.buildFlux(start.cluster, r.withOwnPatches(start))
	default:
		if cluster := r.argoClusters[start.file]; cluster != "" {
			start.resource.Cluster = cluster
			r.result.Files[start.file] = Resource{Cluster: cluster}
		}
		r.follow(start.resource)
	}
}

// completeResult adds the facts that are only known after the last pass.
func (r *run) completeResult() {
	result := r.result

	// A file only counts as ignored if no other build uses it.
	for name := range r.ignoredByFlux {
		if !result.Consumed[name] && !result.fileHasOwner(name) {
			result.Ignored[name] = true
			result.Consumed[name] = true
		}
	}

	// The caller must not take a patch for a manifest, but must read every file that is applied as it is.
	maps.Copy(result.Consumed, r.patchOnlyFiles())
	maps.DeleteFunc(result.Consumed, func(name string, _ bool) bool { return result.fileHasOwner(name) })

	r.addChartKustomizations()
	r.dropUnownedDuplicates()
	r.addChartArtifacts()
	r.addStalls()

	result.SecretVariables = slices.Sorted(maps.Keys(r.objects.secrets))
	result.Guesses = r.guesses
	result.sortByPosition()
}
