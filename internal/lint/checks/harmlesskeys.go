package checks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// harmlessKeys marks the warning about an unknown key as minor if the key asks for what happens anyway.
func harmlessKeys(ctx context.Context, c *lint.Cluster) error {
	return c.EachRendered(ctx, func(e *lint.Entry) {
		r, paths := e.Release, unknownKeys(e)
		unknown := slices.DeleteFunc(slices.Clone(paths), func(path values.Path) bool { return path == nil })
		if len(unknown) == 0 || r.Tools.Schemas == nil {
			return
		}
		keys := chartcheck.UnknownKeys{Paths: unknown, Effective: r.Effective, Defaults: r.Tools.Schemas.Known(r.Chart), Rendered: *r.Rendered}
		for i, path := range paths {
			if path != nil {
				e.Findings[i].Minor = keys.Harmless(path, e.Findings[i].Remedy != "")
			}
		}
	})
}
