package repo

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// extraInputs are the inputs of a build that are only known after a first load, because they come from rendered
// charts or from another revision. The With methods below return a new snapshot that is loaded with these inputs.
type extraInputs struct {
	// rendered are Applications and ApplicationSets that charts render.
	rendered []build.Rendered
	// formerRoots are roots of the base revision that the files of this revision no longer show.
	formerRoots []*build.Resource
	// charts are the rendered helmCharts of kustomization files.
	charts []*build.Chart
	// kustomize57 lists overlays to build as Kustomize 5.7 does, although the files do not show that version.
	kustomize57 []string
}

// WithRendered returns a snapshot that also builds the sources of some Applications and ApplicationSets that charts
// have rendered, as in an app of apps that is a chart.
func (r *Snapshot) WithRendered(ctx context.Context, rendered []build.Rendered) (*Snapshot, error) {
	reloaded, err := r.reload(ctx, extraInputs{rendered: rendered, formerRoots: r.options.extra.formerRoots})
	if err != nil {
		return nil, err
	}

	reloaded.renderedDigests = map[memo.Digest]bool{}
	for _, resource := range rendered {
		reloaded.renderedDigests[memo.Sum(resource.Object)] = true
	}

	return reloaded, nil
}

// FollowsRendered reports whether a rendered object was given to WithRendered.
func (r *Snapshot) FollowsRendered(object map[string]any) bool {
	return len(r.renderedDigests) > 0 && r.renderedDigests[memo.Sum(object)]
}

// WithCharts returns a snapshot whose overlays are built together with the rendered objects of their helmCharts.
func (r *Snapshot) WithCharts(ctx context.Context, charts []*build.Chart) (*Snapshot, error) {
	extra := r.options.extra
	extra.charts = charts

	return r.reloadKeepingRendered(ctx, extra)
}

// WithKustomize57 returns a snapshot that builds the overlays in some folders as Kustomize 5.7 does.
// It drops the charts given to WithCharts, because that version renders them with another namespace.
func (r *Snapshot) WithKustomize57(ctx context.Context, folders []string) (*Snapshot, error) {
	extra := r.options.extra
	extra.kustomize57 = folders
	extra.charts = nil

	return r.reloadKeepingRendered(ctx, extra)
}

// WithRootsOf returns a snapshot in which the roots of an earlier revision still apply their folders.
// A root is a resource that nothing in the repository applies, so it can stay in the cluster after the files stop
// showing it. The result is nil if there is no such root.
func (r *Snapshot) WithRootsOf(ctx context.Context, base *Snapshot) (*Snapshot, error) {
	formerRoots := r.built.FormerRoots(base.built)
	if len(formerRoots) == 0 {
		return nil, nil
	}

	return r.reload(ctx, extraInputs{formerRoots: formerRoots})
}

// reloadKeepingRendered loads a snapshot for which FollowsRendered gives the same answers as for this one.
func (r *Snapshot) reloadKeepingRendered(ctx context.Context, extra extraInputs) (*Snapshot, error) {
	reloaded, err := r.reload(ctx, extra)
	if err != nil {
		return nil, err
	}

	reloaded.renderedDigests = r.renderedDigests

	return reloaded, nil
}
