package gitops

import (
	"context"
	"slices"

	"helm.sh/helm/v4/pkg/strvals"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Renderer returns a renderer that passes the whole numbers of --set to templates as int64, as Helm does.
//
// Merged values do not keep that type, and templates can see the difference: 1000000 prints as "1e+06" if it is a
// float64.
func (s SetFlags) Renderer() chartcheck.Renderer {
	return &integerRenderer{renderer: render.NewInProcess(), integers: s.Integers()}
}

// Integers returns the whole numbers that the --set arguments assign, each with its path in the values.
func (s SetFlags) Integers() []render.Integer {
	tree := map[string]any{}
	for _, assignment := range s.Plain {
		_ = strvals.ParseInto(assignment, tree) // HelmCommand.Release reports the error.
	}

	var integers []render.Integer
	for path, value := range values.All[int64](tree, nil) {
		integers = append(integers, render.Integer{Path: slices.Clone(path), Value: value})
	}

	return integers
}

// integerRenderer wraps a renderer and adds the integers of --set to every request.
type integerRenderer struct {
	renderer probingRenderer
	integers []render.Integer
}

// Render implements chartcheck.Renderer.
func (r *integerRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	req.Integers = r.integers
	return r.renderer.Render(ctx, req)
}

// Probe implements chartcheck.Prober.
func (r *integerRenderer) Probe(ctx context.Context, req render.Request) (string, error) {
	req.Integers = r.integers
	return r.renderer.Probe(ctx, req)
}
