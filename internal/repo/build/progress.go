package build

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// progress is the state of one pass over the repository. A run repeats the pass until the result is stable,
// and each pass starts with a new progress.
type progress struct {
	result *Result
	// queue holds the builds that are still to run.
	queue []func()
	// building holds the cluster, the owner and a digest of the variables of the build in progress.
	building Gap

	// visited holds the folders that were built, and the keys that were passed to firstVisit.
	visited map[string]bool
	// failedFiles holds the files of the builds that failed.
	failedFiles map[string]bool
	// finished holds the files and folders that were built as roots, that is, without an owner.
	finished map[string]bool
	// falseRoots holds the finished roots that a later build turned out to include.
	falseRoots map[string]bool

	// These sets keep duplicates out of the result.
	seenSkipped  map[Skipped]bool
	seenProblems map[Problem]bool
	seenGaps     map[Gap]bool

	// applications are all Argo CD Applications that the pass has met.
	applications []*Resource
	// chartUses holds the builds that include each folder with helmCharts.
	chartUses map[string][]chartUse
}

func newProgress() progress {
	return progress{
		result: &Result{
			Consumed:       map[string]bool{},
			Ignored:        map[string]bool{},
			Files:          map[string]Resource{},
			NotIncluded:    map[string]*Resource{},
			FilesAroundGap: map[memo.Digest][]string{},
			Suspects:       map[Position][]string{},
			templatedPaths: map[string]applicationset.Wildcard{},
			unreadFolders:  map[string]unreadFolder{},
		},
		visited:      map[string]bool{},
		failedFiles:  map[string]bool{},
		finished:     map[string]bool{},
		falseRoots:   map[string]bool{},
		seenSkipped:  map[Skipped]bool{},
		seenProblems: map[Problem]bool{},
		seenGaps:     map[Gap]bool{},
		chartUses:    map[string][]chartUse{},
	}
}

// enqueue schedules a build to run after those that are already queued.
func (r *run) enqueue(build func()) {
	r.queue = append(r.queue, build)
}

// drainQueue runs the queued builds in order, including any that they add to the queue.
func (r *run) drainQueue(ctx context.Context) error {
	for len(r.queue) > 0 {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("build the manifests: %w", err)
		}
		r.buildAhead(ctx)

		build := r.queue[0]
		r.queue = r.queue[1:]
		build()
	}
	return nil
}

// firstVisit marks a key as visited, and returns false if this pass has visited it before.
func (r *run) firstVisit(key string) bool {
	if r.visited[key] {
		return false
	}
	r.visited[key] = true
	return true
}

// markReached records that a build includes a file or folder. A variable or a patch can lead to a path that
// looked like a root and is already built. The next pass then corrects the order.
func (r *run) markReached(name string) {
	if r.finished[name] {
		r.falseRoots[name] = true
	}
}

// isReached reports whether a build of this pass has already included an overlay or a resource.
func (r *run) isReached(start *startPoint) bool {
	if start.isOverlay() {
		return r.visited[start.dir]
	}
	if r.result.Consumed[start.file] || r.result.fileHasOwner(start.file) {
		return true
	}

	// The Flux Kustomizations in the files of a failed build are still followed.
	return start.isFluxKustomization() && r.failedFiles[start.file]
}

// recordBuild records the files that a build has read, and reports its errors and the parts that it left out.
func (r *run) recordBuild(build folderBuild) {
	// The files of a failed build do not count as consumed, so that the caller checks them one by one.
	readFiles := r.result.Consumed
	if build.err != nil {
		readFiles = r.failedFiles
	}

	for _, f := range build.folders {
		r.visited[f.dir] = true
		r.markReached(f.dir)
		for _, name := range f.reads {
			readFiles[name] = true
			r.markReached(name)
		}

		r.result.Opaque = append(r.result.Opaque, f.opaque...)
		for _, name := range f.ignored {
			r.ignoredByFlux[name] = true
		}

		for _, skipped := range f.skipped {
			r.reportOmittedPart(build, f, skipped)
		}
		for _, problem := range f.problems {
			r.reportProblem(problem)
		}
	}
}
