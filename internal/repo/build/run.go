package build

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// run is one call of Build.
type run struct {
	planner

	options Options
	dirs    []string
	starts  []*start
	// inFile are the starts of each file.
	inFile map[string][]*start
	// fluxFiles are the files that mention an API of Flux, and ignored those that Flux leaves out of its source.
	fluxFiles []string
	ignored   map[string]bool
	// unreadable are Flux Kustomizations with fields of a wrong type.
	unreadable []Skipped
	objects    *objects
	// builds are those of Kustomize; several clusters and passes share them.
	builds map[string]kustomized
	// rendered are the Options.Rendered by their Application, and argoClusters the result of placeArgoRoots.
	rendered     map[memo.Digest][]Rendered
	argoClusters map[string]string
	guesses      ClusterGuesses
	ahead        lookahead

	progress
}

// progress is the state of one pass.
type progress struct {
	result *Result
	// done are the resources and folders that this pass has built, and failed the files of builds that failed.
	done, failed map[string]bool
	queue        []func()
	// finished are the folders and files of the starts that are built. Premature are those that a later start led to.
	finished, premature map[string]bool
	skipped             map[Skipped]bool
	problems            map[Problem]bool
	gaps                map[Gap]bool
	// applications are all that were met, and chartUses the builds that include each folder with charts.
	applications []*Resource
	chartUses    map[string][]chartUse
	// building has the cluster, the owner and the variables of the build in progress.
	building Gap
}

// maxPasses is how often everything is built. Each pass knows the ConfigMaps of the one before, and
// where its variables led.
const maxPasses = 5

func newRun(files fs.FS, options Options) *run {
	if options.Repositories == nil {
		options.Repositories = &remote.Resolver{Own: remote.Checkout{Files: files}}
	}
	if options.Exclude == nil {
		options.Exclude = func(string) bool { return false }
	}
	if options.Kustomize57 == nil {
		options.Kustomize57 = func(string) (bool, bool) { return false, false }
	}
	if options.Cache == nil {
		options.Cache = &Cache{Memo: memo.New(nil, "")}
	}

	declared := map[string]map[string]string{}
	for _, cluster := range options.Clusters {
		declared[cluster.Name] = cluster.Variables
	}

	return &run{
		planner: planner{
			repository: &repository{
				files: &mounts{own: files, resolver: options.Repositories},
				fetch: options.Fetch,
				known: map[string]*file{},
				cache: options.Cache,
			},
			folders:     map[string]*folder{},
			generated:   map[location]*folder{},
			ignores:     map[location]*remote.Ignore{},
			charts:      options.Charts,
			kustomize57: options.Kustomize57,
			kustomize4:  options.Kustomize4,
		},
		options: options,
		builds:  map[string]kustomized{},
		inFile:  map[string][]*start{},
		ignored: map[string]bool{},
		objects: &objects{
			known:    map[objectKey]map[string]any{},
			missing:  map[objectKey]bool{},
			disputed: map[objectKey]bool{},
			ofKind:   map[string][]objectKey{},
			declared: declared,
			secrets:  map[string]bool{},
		},
	}
}

func (r *run) build(ctx context.Context, dirs []string) (*Result, error) {
	if err := r.discover(ctx, dirs); err != nil {
		return nil, err
	}

	roots := r.roots()
	r.ahead = lookahead{overlays: slices.Clone(roots), runs: r.repository.cache.runs.Load()}
	r.placeFluxRoots(roots)
	for range maxPasses {
		clear(r.objects.missing)
		ignored := len(r.ignored)
		if err := r.pass(ctx, roots); err != nil {
			return nil, err
		}

		placed := len(r.argoClusters)
		if r.argoClusters == nil && len(r.premature) == 0 {
			r.argoClusters = r.placeArgoRoots()
		}
		if !r.objects.resolved() && len(r.premature) == 0 && len(r.ignored) == ignored &&
			len(r.argoClusters) == placed {
			break
		}

		isPremature := func(s *start) bool { return r.premature[s.name()] }
		later := slices.DeleteFunc(slices.Clone(roots), func(s *start) bool { return !isPremature(s) })
		slices.Reverse(later)
		roots = append(slices.DeleteFunc(roots, isPremature), later...)
	}

	r.ahead.overlays = nil // Reapply builds none of them.
	for name := range r.ignored {
		if !r.result.Consumed[name] && r.result.Files[name].AppliedBy == nil {
			r.result.Ignored[name], r.result.Consumed[name] = true, true
		}
	}

	maps.Copy(r.result.Consumed, r.patchFiles())
	maps.DeleteFunc(r.result.Consumed, func(name string, _ bool) bool { return r.result.Files[name].AppliedBy != nil })
	r.addCharted()
	r.dropTakenOver()
	r.result.SecretVariables = slices.Sorted(maps.Keys(r.objects.secrets))
	r.result.Guesses = r.guesses
	r.result.sort()
	return r.result, nil
}

// discover finds the starts below some folders, and how they lead to each other.
func (r *run) discover(ctx context.Context, dirs []string) error {
	for _, dir := range dirs {
		r.dirs = append(r.dirs, path.Clean(dir))
	}

	for _, name := range r.options.Files {
		r.findObjects(name)
	}

	r.fluxFiles, r.starts = nil, slices.DeleteFunc(r.starts, func(s *start) bool { return s.flux != nil })
	for i, dir := range r.dirs {
		if slices.ContainsFunc(r.dirs[:i], func(other string) bool { return isBelow(dir, other) }) ||
			slices.ContainsFunc(r.dirs[i+1:], func(other string) bool { return dir != other && isBelow(dir, other) }) {
			continue
		}
		if err := r.find(ctx, dir); err != nil {
			return err
		}
	}

	if len(r.fluxFiles) > 0 {
		r.kustomize4 = nil
	}

	for _, name := range r.fluxFiles {
		if r.leavesOut(name, remote.Filter{}) {
			r.ignored[name] = true
		}
	}

	r.dropPatches()
	for _, root := range r.options.FormerRoots {
		r.starts = slices.DeleteFunc(r.starts, func(s *start) bool { return s.dir == root.dir })
		r.starts = append(r.starts, &start{dir: root.dir, cluster: root.Cluster})
	}

	return r.outline(ctx)
}

// isBelow reports whether a folder is another one or lies in it.
func isBelow(dir, other string) bool { return other == "." || strings.HasPrefix(dir+"/", other+"/") }

// pass builds the declared clusters, the roots and all that they lead to, and then whatever none of them reached.
func (r *run) pass(ctx context.Context, roots []*start) error {
	r.progress = progress{
		result: &Result{
			Consumed: map[string]bool{},
			Ignored:  map[string]bool{},
			Files:    map[string]Resource{},
			Suspects: map[Position][]string{},
		},
		done:      map[string]bool{},
		failed:    map[string]bool{},
		finished:  map[string]bool{},
		premature: map[string]bool{},
		skipped:   map[Skipped]bool{},
		problems:  map[Problem]bool{},
		gaps:      map[Gap]bool{},
	}
	r.result.NotIncluded = map[string]*Resource{}
	r.result.templatedPaths = map[string]applicationset.Wildcard{}
	r.result.unreadFolders = map[string]unreadFolder{}
	r.ahead.resources = 0
	r.chartUses = map[string][]chartUse{}
	r.rendered = map[memo.Digest][]Rendered{}
	for _, rendered := range r.options.Rendered {
		if rendered.By == nil {
			r.followRendered(rendered, nil)
		} else {
			by := digestOfOwner(rendered.By)
			r.rendered[by] = append(r.rendered[by], rendered)
		}
	}

	for _, s := range r.unreadable {
		r.skip(s)
	}

	for _, cluster := range r.options.Clusters {
		for _, name := range cluster.Paths {
			r.enter(cluster.Name, path.Clean(name))
		}
	}

	if err := r.drain(ctx); err != nil {
		return err
	}

	// An overlay leads to more than its bases do, so it comes before them.
	rest := slices.SortedStableFunc(slices.Values(r.starts), func(a, b *start) int {
		return len(b.leads) - len(a.leads)
	})
	// Only a declared cluster takes the place of a root that stands alone.
	alone := slices.DeleteFunc(slices.Clone(roots), func(s *start) bool { return !s.standsAlone || r.includes(s) })
	begun := map[*start]bool{}
	for _, s := range slices.Concat(roots, rest) {
		if begun[s] || (r.includes(s) && !slices.Contains(alone, s)) || r.isIgnored(s) {
			continue
		}
		begun[s] = true
		r.queue = append(r.queue, func() { r.begin(s) })
		if err := r.drain(ctx); err != nil {
			return err
		}
		r.finished[s.name()] = !s.standsAlone // It stays a root when a later build leads to it.
	}

	return nil
}

// includes reports whether a build of this pass has led to a start.
func (r *run) includes(s *start) bool {
	if s.resource == nil {
		return r.done[s.dir]
	}
	return r.result.Consumed[s.file] || r.result.Files[s.file].AppliedBy != nil || (r.failed[s.file] && s.flux != nil)
}

func (r *run) drain(ctx context.Context) error {
	for ; len(r.queue) > 0; r.queue = r.queue[1:] {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("build the manifests: %w", err)
		}
		r.buildAhead(ctx)
		r.queue[0]()
	}
	return nil
}

// enter builds an entry point of a declared cluster.
func (r *run) enter(cluster, name string) {
	r.building = Gap{Cluster: cluster}
	switch {
	case r.repository.kustomizationFile(path.Dir(name)) == name:
		r.buildOverlay(cluster, path.Dir(name))
	case r.repository.isDir(name):
		r.buildOverlay(cluster, name)
	case r.first(cluster + " " + name):
		r.addFile(name, Resource{BuiltBy: name, Cluster: cluster})
	}
}

func (r *run) begin(s *start) {
	switch {
	case s.whole != "":
		r.buildOverlay(s.cluster, s.whole)
	case s.flux != nil:
		r.result.Files[s.file] = Resource{Cluster: s.cluster}
		r.buildFlux(s.cluster, r.applied(s))
	case s.resource != nil:
		if cluster := r.argoClusters[s.file]; cluster != "" {
			s.resource.Cluster, r.result.Files[s.file] = cluster, Resource{Cluster: cluster}
		}
		r.follow(s.resource)
	default:
		r.buildOverlay(cmp.Or(r.argoClusters[s.dir], s.cluster), s.dir)
	}
}
