package sandbox

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/render"
)

func TestOnlyAdmissionRepeatsARender(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1})
	name := func(with func(context.Context, render.Request) (render.Result, error), value string) string {
		rendered, err := with(t.Context(), oneTemplate(t, "{apiVersion: v1, kind: Secret, metadata: {name: s{{ randAlpha 20 }}}}", map[string]any{"v": value}))
		if err != nil {
			t.Fatal(err)
		}
		defer rendered.Objects[0].SetName("changed by the caller")
		return rendered.Objects[0].GetName()
	}
	reviews, reconciles := pool.ForReviews().Render, pool.ForReconciles().Render
	first := name(reviews, "a")
	for range 2 {
		if again := name(reviews, "a"); again != first {
			t.Errorf("the same request gives %q after %q", again, first)
		}
	}
	if name(reviews, "b") == first || name(reconciles, "a") == first {
		t.Error("other values or a reconcile got the kept render")
	}
}

func TestOnlyAdmissionRepeatsARefusal(t *testing.T) {
	pool := poolOf(t, roleWorker, Config{Workers: 1})
	refusal := func(with func(context.Context, render.Request) (render.Result, error)) string {
		_, err := with(t.Context(), oneTemplate(t, "{{ fail (randAlpha 20) }}", nil))
		if err == nil {
			t.Fatal("the chart rendered")
		}
		return err.Error()
	}
	first := refusal(pool.ForReviews().Render)
	if again := refusal(pool.ForReviews().Render); again != first {
		t.Errorf("the same request gives %q after %q", again, first)
	}
	if refusal(pool.ForReconciles().Render) == first {
		t.Error("a reconcile got the kept refusal")
	}
}

func TestAFailureOfTheProcessIsNotKept(t *testing.T) {
	var r recent
	for _, err := range []error{ErrBusy, ErrTimeout, &render.Error{Kind: render.Internal}, &render.Error{Kind: render.Canceled}, &render.Error{Kind: render.Limit}} {
		r.putFailure("digest", err)
		if _, kept := r.get("digest"); kept {
			t.Fatalf("kept %#v", err)
		}
	}
}

func TestTheRenderUsedLeastRecentlyIsDropped(t *testing.T) {
	var r recent
	for i := range 10 {
		r.put(strconv.Itoa(i), render.Result{Notes: strings.Repeat("x", recentSize/4)})
		r.get("0")
	}
	for digest, want := range map[string]bool{"0": true, "6": false, "7": true, "9": true} {
		if _, got := r.get(digest); got != want {
			t.Errorf("render %s kept: %v, want %v", digest, got, want)
		}
	}
}
