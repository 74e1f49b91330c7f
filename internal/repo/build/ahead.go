package build

import (
	"context"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/parallel"
)

// lookahead is how far a run has guessed its builds. A pass takes one step after the other, because
// each can change what the next builds. Kustomize is most of that work, so the likely builds run on
// all cores first. They only fill the cache: a wrong guess costs time and changes no result.
type lookahead struct {
	// overlays are the roots that have not been guessed yet.
	overlays []*start
	// resources counts the resources of the pass that were looked at.
	resources int
	// runs is how often Kustomize had run by the last guess.
	runs int64
}

// fewBuilds is how many an edit of one overlay usually causes.
const fewBuilds = 3

// buildAhead guesses only after steps have missed the cache, so that a warm run prepares nothing twice.
func (r *run) buildAhead(ctx context.Context) {
	cache := r.repository.cache
	if runs := cache.runs.Load(); runs == r.ahead.runs || runs <= fewBuilds {
		return
	}

	var likely []*folder
	for _, s := range r.ahead.overlays {
		if s.resource == nil && s.whole == "" && !r.includes(s) && !r.isIgnored(s) {
			likely = append(likely, r.folder(s.dir))
		}
	}

	for i := r.ahead.resources; i < len(r.result.Resources); i++ {
		likely = append(likely, r.likelyFolder(r.result.Resources[i]))
	}

	likely = slices.DeleteFunc(likely, func(f *folder) bool {
		if f == nil || f.kustomization.Kind == types.ComponentKind {
			return true
		}
		_, err := r.closure(f) // From here on the planner is only read.
		return err != nil
	})
	// The pass meets an error or a panic again, and reports it.
	_ = parallel.Each(ctx, len(likely), func(_ context.Context, i int) error {
		defer func() { _ = recover() }()
		_, _, _ = r.kustomize(likely[i])
		return nil
	})
	r.ahead = lookahead{resources: len(r.result.Resources), runs: cache.runs.Load()}
}

// likelyFolder returns what a Flux Kustomization builds if its source is this repository. It is nil
// for other resources, and for folders that nothing has read yet: to read one has effects on the
// result.
func (r *run) likelyFolder(resource Resource) *folder {
	if !isFluxKustomization(resource.Object) {
		return nil
	}

	k, err := readFlux(&resource)
	if err != nil || r.done[resource.Cluster+" "+k.name()] {
		return nil
	}

	dir := path.Join(".", k.Spec.Path)
	isUnread := func(name string) bool { return r.folders[path.Join(dir, name)] == nil }
	if isUnread(".") || slices.ContainsFunc(k.Spec.Components, isUnread) {
		return nil
	}
	if slices.ContainsFunc(k.Spec.Patches, func(p types.Patch) bool { return p.Path != "" }) {
		return nil
	}

	return r.edited(r.folders[dir], k.Spec.edits, k.Spec.TargetNamespace, k.Spec.Images, resource.origins.below("spec"))
}
