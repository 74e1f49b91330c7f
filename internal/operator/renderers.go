//go:build bridge

package operator

import (
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// renderers render the charts of the GitLab kinds.
type renderers struct {
	reviews, reconciles chartcheck.Renderer
	// accounts is nil where namespaces do not take turns.
	accounts *turns.Accounts
	close    func()
}

func newRenderers(options Options) renderers {
	if options.InTest {
		here := render.NewInProcess()
		return renderers{reviews: here, reconciles: here, close: func() {}}
	}

	pool := sandbox.New(sandbox.Config{
		Command:     options.RenderCommand,
		Workers:     options.RenderWorkers,
		MemoryLimit: options.RenderMemory,
		Now:         options.Now,
	})
	return renderers{
		reviews:    pool.ForReviews(),
		reconciles: pool.ForReconciles(),
		accounts:   pool.Accounts,
		close:      pool.Close,
	}
}
