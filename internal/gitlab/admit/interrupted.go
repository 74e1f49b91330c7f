package admit

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// interruptionWatcher wraps the renderer of one review, and records whether any render was interrupted.
// This includes the renders of the stored resource and of the upgrade path, whose errors the checks do not report.
type interruptionWatcher struct {
	chartcheck.Renderer
	interruption atomic.Pointer[error]
	// untraced is the review's Tools.Untraced. Any skipped render sets it, since the render may be part of a search.
	untraced atomic.Bool
}

// Render implements chartcheck.Renderer.
func (w *interruptionWatcher) Render(ctx context.Context, req render.Request) (render.Result, error) {
	result, err := w.Renderer.Render(ctx, req)
	if errors.Is(err, render.ErrInterrupted) {
		w.interruption.Store(&err)
	}
	if chartcheck.IsSkipped(err) {
		w.untraced.Store(true)
	}
	return result, err
}

// interruptedBy withdraws the verdict of a review that misses a render. The webhook gets an error, so that its caller
// tries again. A reconcile gets a plan without objects, so that it waits and renders again.
func (r Review) interruptedBy(interruption error, req Request) (Review, error) {
	if req.ofWebhook {
		return Review{}, interruption
	}
	if r.Plan.Rendered == nil {
		return r, nil // The plan already says why it has no objects.
	}

	r.Plan.Rendered = nil
	r.Plan.RenderErr = interruption
	r.Verdict.Unfinished = true
	r.Verdict.Faults = slices.DeleteFunc(r.Verdict.Faults, func(fault finding.Fault) bool {
		return fault.Severity == finding.Error
	})
	return r, nil
}
