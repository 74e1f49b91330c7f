package sandbox

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// The charts of these tests print random text, so two results are equal only if the second came from the cache.

func TestOnlyAReviewWithTheSameValuesGetsACachedRender(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1})
	review, reconcile := pool.ForReviews().Render, pool.ForReconciles().Render

	cached := renderRandomName(t, review, "a")

	for range 2 {
		if got := renderRandomName(t, review, "a"); got != cached {
			t.Errorf("a review with the same values rendered %q, want the cached %q", got, cached)
		}
	}
	if got := renderRandomName(t, review, "b"); got == cached {
		t.Errorf("a review with other values got the cached %q, want a new render", got)
	}
	if got := renderRandomName(t, reconcile, "a"); got == cached {
		t.Errorf("a reconcile got the cached %q, want a new render", got)
	}
}

func TestOnlyAReviewGetsACachedChartError(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1})
	review, reconcile := pool.ForReviews().Render, pool.ForReconciles().Render

	cached := renderRandomError(t, review)

	if got := renderRandomError(t, review); got != cached {
		t.Errorf("a second review failed with %q, want the cached %q", got, cached)
	}
	if got := renderRandomError(t, reconcile); got == cached {
		t.Errorf("a reconcile got the cached %q, want a new render", got)
	}
}

func TestAFailureOfTheProcessIsNotCached(t *testing.T) {
	tests := []struct {
		name string
		err  error
	}{
		{name: "a busy pool", err: ErrBusy},
		{name: "a timeout", err: ErrTimeout},
		{name: "an internal error", err: &render.Error{Kind: render.Internal}},
		{name: "a canceled render", err: &render.Error{Kind: render.Canceled}},
		{name: "an exceeded limit", err: &render.Error{Kind: render.Limit}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var cache recent

			cache.putFailure("digest", tt.err)

			if _, cached := cache.get("digest"); cached {
				t.Errorf("the cache kept %#v, want it dropped", tt.err)
			}
		})
	}
}

func TestAFullCacheDropsTheLeastRecentlyUsedRender(t *testing.T) {
	var cache recent
	quarterOfTheCache := render.Result{Notes: strings.Repeat("x", recentSize/4)}

	for i := range 10 {
		cache.put(strconv.Itoa(i), quarterOfTheCache)
		cache.get("0")
	}

	// There is room for render 0, which stayed in use, and for the last three.
	wantCached := map[string]bool{"0": true, "6": false, "7": true, "9": true}
	for digest, want := range wantCached {
		if _, got := cache.get(digest); got != want {
			t.Errorf("render %s is cached = %t, want %t", digest, got, want)
		}
	}
}

// renderMethod is the Render method for reviews or for reconciles.
type renderMethod func(context.Context, render.Request) (render.Result, error)

// renderRandomName renders a Secret with a random name, and returns the name. The chart does not use the value.
func renderRandomName(t *testing.T, renderChart renderMethod, value string) string {
	t.Helper()

	const template = "{apiVersion: v1, kind: Secret, metadata: {name: s{{ randAlpha 20 }}}}"
	result, err := renderChart(t.Context(), oneTemplate(t, template, map[string]any{"v": value}))
	if err != nil {
		t.Fatalf("Render() error = %v", err)
	}

	name := result.Objects[0].GetName()
	result.Objects[0].SetName("changed by the caller") // This must not reach the cache.
	return name
}

// renderRandomError renders a chart that fails with a random message, and returns the error's text.
func renderRandomError(t *testing.T, renderChart renderMethod) string {
	t.Helper()

	_, err := renderChart(t.Context(), oneTemplate(t, "{{ fail (randAlpha 20) }}", nil))
	if err == nil {
		t.Fatal("Render() succeeded, want the chart's error")
	}
	return err.Error()
}
