package lint

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// FollowRendered returns a snapshot that also has the Kustomize and directory sources of the Applications that the charts of Argo CD and
// the root charts render. Those sources may hold further apps of apps.
func FollowRendered(ctx context.Context, snapshot *repo.Snapshot, options Options) (*repo.Snapshot, error) {
	options.Policies, options.Progress = nil, nil
	followed := 0
	for range maxDepth {
		options.Documents = slices.DeleteFunc(append([]*repo.Document{}, snapshot.Documents...), func(d *repo.Document) bool { return !isArgoOwner(d) })
		if len(options.Documents)+len(options.Roots) == 0 || options.NoRender {
			break
		}
		fleet := NewFleet(snapshot, options)
		if _, err := fleet.Survey(ctx); err != nil {
			return nil, err
		}
		rendered := fleet.renderedApplications()
		if len(rendered) == followed {
			break
		}
		var err error
		if snapshot, err = snapshot.WithRendered(ctx, rendered); err != nil {
			return nil, err
		}
		followed = len(rendered)
	}
	return snapshot, nil
}

func isArgoOwner(d *repo.Document) bool { return argocd.IsOwner(deploy.KindOf(&d.Unstructured)) }

// isFollowed reports whether the entry is that of a rendered Application or ApplicationSet whose sources FollowRendered builds.
func (e *Entry) isFollowed() bool {
	if e == nil || e.Parent == nil || !argocd.IsOwner(deploy.KindOf(e.Object)) {
		return false
	}
	if e.Parent.Parent != nil {
		return e.Parent.isFollowed()
	}
	isRootChart := e.Document.ChartFolder != "" && !e.Guessed()
	return isRootChart || isArgoOwner(e.Document)
}

func (r *Fleet) renderedApplications() []build.Rendered {
	var out []build.Rendered
	for _, e := range slices.Concat(r.entries...) {
		if !e.isFollowed() {
			continue
		}
		rendered := build.Rendered{Object: e.Object.Object, By: e.Parent.Installer().Object}
		if e.Parent.Parent == nil && e.Document.ChartFolder != "" {
			rendered.By, rendered.Cluster = nil, e.Cluster
			rendered.File, _ = r.snapshot.Inside(e.Document.File)
		}
		out = append(out, rendered)
	}
	return out
}
