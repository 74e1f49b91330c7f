package build

import (
	"context"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/parallel"
)

// lookahead tracks the builds that run ahead of time to warm the cache.
//
// The steps of a pass over the repository must run in order, because each can change the input of the next.
// Kustomize takes most of their time, so the builds that are likely to be needed run on all cores first.
// A wrong prediction costs time but never changes the result.
type lookahead struct {
	// pendingRoots are the roots that have not been considered for a prediction yet.
	pendingRoots []*startPoint
	// seenResources is the number of resources of the current pass that have been considered.
	seenResources int
	// kustomizeRuns is the number of times that Kustomize had run after the last prediction.
	kustomizeRuns int64
}

// buildsPerEdit is the number of Kustomize builds that an edit of one overlay usually causes.
const buildsPerEdit = 3

// buildAhead runs the predicted builds in parallel. It only does so after cache misses,
// so that a run with a warm cache does not prepare any folder twice.
func (r *run) buildAhead(ctx context.Context) {
	cache := r.repository.cache
	runs := cache.runs.Load()
	if runs == r.ahead.kustomizeRuns || runs <= buildsPerEdit {
		return
	}

	folders := r.prepareForParallelBuild(r.predictFolders())

	// Errors and panics are dropped here, because the pass runs into them again and reports them.
	_ = parallel.Each(ctx, len(folders), func(_ context.Context, i int) error {
		defer func() { _ = recover() }()
		_, _, _ = r.kustomize(folders[i])
		return nil
	})

	r.ahead = lookahead{seenResources: len(r.result.Resources), kustomizeRuns: cache.runs.Load()}
}

// predictFolders returns the root overlays that are not built yet, and the folders of new Flux Kustomizations.
func (r *run) predictFolders() []*folder {
	var folders []*folder
	for _, root := range r.ahead.pendingRoots {
		buildsOwnFolder := root.isOverlay() && root.clusterDir == ""
		if buildsOwnFolder && !r.isReached(root) && !r.isIgnoredByFlux(root) {
			folders = append(folders, r.folder(root.dir))
		}
	}

	for i := r.ahead.seenResources; i < len(r.result.Resources); i++ {
		if predicted := r.predictFluxFolder(r.result.Resources[i]); predicted != nil {
			folders = append(folders, predicted)
		}
	}

	return folders
}

// predictFluxFolder returns the folder that a Flux Kustomization builds, assuming that its source is this
// repository. It returns nil for other kinds, and if no prediction is possible.
func (r *run) predictFluxFolder(resource Resource) *folder {
	if !isFluxKustomization(resource.Object) {
		return nil
	}

	kustomization, err := readFlux(&resource)
	if err != nil || r.visited[resource.Cluster+" "+kustomization.name()] {
		return nil
	}

	// Reading a folder for the first time affects the result, so a prediction must not read anything new.
	spec := kustomization.Spec
	dir := path.Join(".", spec.Path)
	isUnread := func(name string) bool { return r.folders[path.Join(dir, name)] == nil }
	isPatchFile := func(patch types.Patch) bool { return patch.Path != "" }
	if isUnread(".") || slices.ContainsFunc(spec.Components, isUnread) {
		return nil
	}
	if slices.ContainsFunc(spec.Patches, isPatchFile) {
		return nil
	}

	return r.edited(r.folders[dir], spec.edits, spec.TargetNamespace, spec.Images, resource.origins.below("spec"))
}

// prepareForParallelBuild loads the bases of the folders, so that the parallel builds only read shared state.
// It returns the folders that can be built by themselves.
func (r *run) prepareForParallelBuild(folders []*folder) []*folder {
	var buildable []*folder
	for _, f := range folders {
		if f.isComponent() {
			continue
		}
		if _, err := r.closure(f); err == nil {
			buildable = append(buildable, f)
		}
	}
	return buildable
}
