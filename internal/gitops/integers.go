package gitops

import (
	"context"
	"slices"

	"helm.sh/helm/v4/pkg/strvals"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Integers returns the whole numbers of --set. Layers of values have no type for them.
func (s SetFlags) Integers() []render.Integer {
	tree := map[string]any{}
	for _, assignment := range s.Plain {
		_ = strvals.ParseInto(assignment, tree) // HelmCommand.Release reports the error.
	}
	var out []render.Integer
	for path, value := range values.All[int64](tree, nil) {
		out = append(out, render.Integer{Path: slices.Clone(path), Value: value})
	}
	return out
}

// Renderer returns a renderer that gives the Integers their type in every render.
func (s SetFlags) Renderer() chartcheck.Renderer {
	return &integerRenderer{render.NewInProcess(), s.Integers()}
}

type integerRenderer struct {
	renderer probingRenderer
	integers []render.Integer
}

func (r *integerRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	req.Integers = r.integers
	return r.renderer.Render(ctx, req)
}

func (r *integerRenderer) Probe(ctx context.Context, req render.Request) (string, error) {
	req.Integers = r.integers
	return r.renderer.Probe(ctx, req)
}
