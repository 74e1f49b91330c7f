package workspace

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Schema returns the JSON schema of a kind or, without one, of the first resource in a file.
func (w *Workspace) Schema(
	ctx context.Context,
	kind string,
	files []string,
	chartVersion string,
) (map[string]any, error) {
	in, err := w.load(ctx, files)
	if err != nil {
		return nil, err
	}

	checkers := w.Checkers(ctx)
	var d *repo.Document
	if len(files) == 0 {
		d, err = ofKind(kind, checkers.Kinds())
	} else {
		d, err = first(in, files[0], checkers.Kinds())
	}
	if err != nil {
		return nil, err
	}

	u := checkers.WithDefaultNamespace(d.DeepCopy())
	if chartVersion != "" {
		u.Object["spec"] = map[string]any{"version": map[string]any{"type": "Static", "version": chartVersion}}
	}

	return checkers.For(u.GroupVersionKind()).Schema(ctx, lint.Request{
		Target:    w.Target(d.Cluster),
		Object:    u,
		Resources: in.Cluster(d.Cluster),
	})
}

// ofKind returns an empty resource of a kind, which may be written in lower case.
func ofKind(name string, supported []schema.GroupVersionKind) (*repo.Document, error) {
	i := slices.IndexFunc(supported, func(k schema.GroupVersionKind) bool { return strings.EqualFold(k.Kind, name) })
	if i < 0 {
		return nil, fmt.Errorf("unknown kind %q; supported: %s", name, lint.JoinKinds(supported))
	}
	d := &repo.Document{}
	d.SetGroupVersionKind(supported[i])
	return d, nil
}

// first returns the first resource of a supported kind.
func first(in *repo.Snapshot, file string, supported []schema.GroupVersionKind) (*repo.Document, error) {
	for _, d := range in.Documents {
		if slices.Contains(supported, d.GroupVersionKind()) {
			return d, nil
		}
	}
	return nil, fmt.Errorf(
		"no resource of a supported kind found in %s; supported: %s",
		file,
		lint.JoinKinds(supported),
	)
}
