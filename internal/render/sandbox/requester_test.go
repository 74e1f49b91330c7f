package sandbox

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/render"
)

func TestSlowTemplatesOfOneNamespaceHoldUpNobodyElse(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 2, ProcessorTime: time.Hour, Timeout: time.Hour})
	ctx, cancel := context.WithCancel(t.Context())
	var attack sync.WaitGroup
	for i := range 12 {
		for _, renderer := range []interface {
			Render(context.Context, render.Request) (render.Result, error)
		}{pool.ForReviews(), pool.ForReconciles()} {
			attack.Go(func() {
				_, _ = renderer.Render(ctx, of("hostile", oneTemplate(t, endless, map[string]any{"i": i})))
			})
		}
	}
	busy(pool, 1)
	// While the slow ones hold their process for ever, nothing but a process of their own lets these through.
	for range 20 {
		if _, err := pool.ForReconciles().Render(t.Context(), oneTemplate(t, configMap, nil)); err != nil {
			t.Fatalf("a render of another namespace: %v", err)
		}
	}
	cancel()
	attack.Wait()
}

func TestSlowTemplatesOfManyNamespacesDoNotKeepTheProcessForShortRenders(t *testing.T) {
	needsHardLimits(t)
	pool := poolOf(t, roleWorker, Config{Workers: 2, ProcessorTime: time.Hour, Timeout: time.Hour})
	ctx, cancel := context.WithCancel(t.Context())
	var attack sync.WaitGroup
	for i := range 3 {
		attack.Go(func() {
			_, _ = pool.ForReconciles().Render(ctx, of(fmt.Sprint("hostile", i), oneTemplate(t, endless, nil)))
		})
	}
	busy(pool, 2)
	if _, err := pool.ForReconciles().Render(t.Context(), oneTemplate(t, configMap, nil)); err != nil {
		t.Errorf("a short render: %v", err)
	}
	cancel()
	attack.Wait()
}

func TestAReconcileWaitsWhereAReviewGivesUp(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1, ProcessorTime: time.Hour, Timeout: time.Hour, QueueLimit: 20 * time.Millisecond})
	ctx, cancel := context.WithCancel(t.Context())
	var waiting sync.WaitGroup
	waiting.Go(func() { _, _ = pool.Render(ctx, oneTemplate(t, endless, nil)) })
	busy(pool, 1)
	waiting.Go(func() {
		if _, err := pool.ForReconciles().Render(t.Context(), oneTemplate(t, configMap, nil)); err != nil {
			t.Errorf("a reconcile: %v", err)
		}
	})
	if _, err := pool.ForReviews().Render(t.Context(), oneTemplate(t, configMap, nil)); !errors.Is(err, ErrBusy) {
		t.Errorf("a review = %v, want ErrBusy", err)
	}
	cancel()
	waiting.Wait()
}

func TestAReviewGetsWholeObjects(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1})
	full, err := pool.ForReconciles().Render(t.Context(), rich(t))
	if err != nil {
		t.Fatal(err)
	}
	got, err := pool.ForReviews().Render(t.Context(), rich(t))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(full, got); diff != "" {
		t.Errorf("want (-), got (+):\n%s", diff)
	}
}

func TestARequestThatPassedALimitIsNotRenderedAgainAndAgain(t *testing.T) {
	needsHardLimits(t)
	var passed atomic.Int64
	pool := poolOf(t, roleWorker, Config{Workers: 1, ProcessorTime: 200 * time.Millisecond, Now: func() time.Time {
		return time.Unix(1_000_000, passed.Load())
	}})
	// Each render that is tried costs its process, so a new one tells of it.
	attempt := func() *process {
		t.Helper()
		var got *render.Error
		if _, err := pool.ForReviews().Render(t.Context(), oneTemplate(t, endless, nil)); !errors.As(err, &got) || got.Kind != render.Limit {
			t.Fatalf("Render = %v, want an error of the kind Limit", err)
		}
		return settled(pool)[0].process
	}
	first := attempt()
	if attempt() != first {
		t.Error("it is rendered again at once")
	}
	if _, err := pool.ForReconciles().Render(t.Context(), oneTemplate(t, endless, nil)); err == nil || settled(pool)[0].process != first {
		t.Errorf("a reconcile renders it again after the review: %v", err)
	}
	if _, err := pool.ForReviews().Render(t.Context(), oneTemplate(t, configMap, nil)); err != nil {
		t.Errorf("another request: %v", err)
	}
	passed.Add(int64(firstPause))
	second := attempt()
	if second == first {
		t.Error("it is not tried again after the pause")
	}
	if passed.Add(int64(firstPause)); attempt() != second {
		t.Error("the second pause is not longer than the first")
	}
}
