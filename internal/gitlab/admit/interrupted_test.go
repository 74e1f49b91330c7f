package admit_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// An update renders both the new and the stored resource. Each render is interrupted in turn.
func TestUpdateIsNeitherAdmittedNorRefusedIfARenderIsInterrupted(t *testing.T) {
	stored := object(t, good, "status: {version: 10.4.1}\n")
	updated := coreWithValues(t, "global: {time_zone: UTC}")
	renderer := &interruptingRenderer{}
	reviewer := build.Reviewer(t, build.Facts{Offline: true, Charts: gitlabCharts(t, "10.4.1")}, renderer.render)

	// Count the renders of an update that is not interrupted.
	verdict, err := reviewer.Verdict(t.Context(), updated, stored)
	if err != nil {
		t.Fatalf("Verdict() error = %v", err)
	}
	if verdict.Refused() {
		t.Fatalf("findings without an interruption = %q, want no error", codes(verdict))
	}
	total := renderer.calls.Load()
	if total < 2 {
		t.Fatalf("renders = %d, want at least 2, of the new and the stored resource", total)
	}

	for call := int32(1); call <= total; call++ {
		t.Run(fmt.Sprintf("the webhook gets an error if render %d is interrupted", call), func(t *testing.T) {
			renderer.interruptCall(call)

			_, err := reviewer.Verdict(t.Context(), updated, stored)

			if !errors.Is(err, render.ErrInterrupted) {
				t.Errorf("Verdict() error = %v, want %v", err, render.ErrInterrupted)
			}
		})

		t.Run(fmt.Sprintf("the reconciler waits if render %d is interrupted", call), func(t *testing.T) {
			renderer.interruptCall(call)

			got := outcomeIfRunning(t, mustReview(t, reviewer, admit.Request{New: updated, Old: stored}))

			if wait, ok := got.(outcome.Wait); !ok || wait.Reason != v2alpha1.ReasonRenderPending {
				t.Errorf("outcome = %#v, want a Wait with the reason RenderPending", got)
			}
		})
	}
}

// interruptingRenderer is the real renderer, except for one call.
type interruptingRenderer struct {
	calls       atomic.Int32
	replaced    int32
	replacement build.Renderer
}

// interruptCall interrupts the nth call from now, counted from 1.
func (r *interruptingRenderer) interruptCall(n int32) {
	r.replaceCall(n, func(context.Context, render.Request) (render.Result, error) {
		return render.Result{}, render.ErrInterrupted
	})
}

// replaceCall passes the nth call from now, counted from 1, to another renderer.
func (r *interruptingRenderer) replaceCall(n int32, replacement build.Renderer) {
	r.calls.Store(0)
	r.replaced = n
	r.replacement = replacement
}

func (r *interruptingRenderer) render(ctx context.Context, request render.Request) (render.Result, error) {
	if r.calls.Add(1) == r.replaced {
		return r.replacement(ctx, request)
	}

	return render.Render(ctx, request)
}
