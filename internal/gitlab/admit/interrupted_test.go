package admit_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// An update renders the stored resource too. Whichever render is lost, the change must be neither admitted nor refused.
func TestAnInterruptedRenderOfAnUpdateMakesNoVerdict(t *testing.T) {
	stored := object(t, good, "status: {version: 10.4.1}\n")
	next := object(t, good+"  chart: {values: {global: {time_zone: UTC}}}\n", "")

	var renders atomic.Int32
	var interruptedRender int32
	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1"))}
	interruptible := func(ctx context.Context, req render.Request) (render.Result, error) {
		if renders.Add(1) == interruptedRender {
			return render.Result{}, render.ErrInterrupted
		}
		return render.Render(ctx, req)
	}
	reviewer := build.Reviewer(t, facts, interruptible)

	if verdict, err := reviewer.Verdict(t.Context(), next, stored); err != nil || verdict.Refused() {
		t.Fatalf("without an interruption: %v, %v", codes(verdict), err)
	}
	total := renders.Load()
	if total < 2 {
		t.Fatalf("the update made %d renders, so it does not render the stored resource", total)
	}

	for interruptedRender = 1; interruptedRender <= total; interruptedRender++ {
		renders.Store(0)
		if verdict, err := reviewer.Verdict(t.Context(), next, stored); !errors.Is(err, render.ErrInterrupted) {
			t.Errorf("render %d: the webhook gets %v, %v", interruptedRender, codes(verdict), err)
		}

		renders.Store(0)
		review, err := reviewer.Review(t.Context(), admit.Request{New: next, Old: stored})
		if err != nil {
			t.Fatalf("render %d: %v", interruptedRender, err)
		}
		result := review.Outcome(true)
		if wait, waits := result.(outcome.Wait); !waits || wait.Reason != v2alpha1.ReasonRenderPending {
			t.Errorf("render %d: a reconcile gets %#v", interruptedRender, result)
		}
	}
}
