//go:build bridge

package operator

import (
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// renderers holds the Helm chart renderers for the GitLab kinds.
type renderers struct {
	// reviews renders for admission requests, which have priority and wait only briefly for a worker.
	reviews chartcheck.Renderer
	// reconciles renders for the controllers.
	reconciles chartcheck.Renderer
	// accounts tracks each namespace's recent use of the workers, for fair queuing. It is nil without a worker pool.
	accounts *turns.Accounts
	// close stops the worker processes.
	close func()
}

// newRenderers returns renderers that share a pool of memory-limited worker processes.
// If the operator is embedded in a test, charts are rendered in the test's own process instead.
func newRenderers(options Options) renderers {
	if options.InTest {
		inProcess := render.NewInProcess()
		return renderers{reviews: inProcess, reconciles: inProcess, close: func() {}}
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
