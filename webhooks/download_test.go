package webhooks

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// A write is always admitted, because the reconciler checks it later. A dry run has no later check, so it is told to
// try again if waiting can help.
func TestDryRunIsRefusedOnlyWhileItsChartIsBeingDownloaded(t *testing.T) {
	ref := chart.Ref{Name: "gitlab", Version: "10.4.1"}
	awaitsChart := &chart.PendingError{Ref: ref}
	awaitsIndex := &chart.NotFoundError{Ref: ref, MayExist: true, AwaitsIndex: true}
	cause := errors.New("unavailable")
	reviewer := reviewerOf(t, render.NewInProcess().Render)
	facts := reviewer.Facts
	write := request(t, object(t, renderableCore), nil)

	tests := []struct {
		name        string
		chartErr    error
		wantRefused bool
	}{
		{
			name:        "the chart is being downloaded",
			chartErr:    awaitsChart,
			wantRefused: true,
		},
		{
			name:        "the index is being downloaded",
			chartErr:    awaitsIndex,
			wantRefused: true,
		},
		{
			name:     "the pull failed",
			chartErr: &chart.PendingError{Ref: ref, Err: cause},
		},
		{
			name:     "the index cannot be read",
			chartErr: &chart.NotFoundError{Ref: ref, MayExist: true},
		},
		{
			name:     "a listed chart cannot be pulled",
			chartErr: &plan.UnpullableError{Missing: awaitsChart, Cause: cause},
		},
		{
			name:     "an unlisted chart cannot be pulled",
			chartErr: &plan.UnpullableError{Missing: awaitsIndex, Cause: cause},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			reviewer.Facts = missingChart{Facts: facts, err: tt.chartErr}
			handler := &Handler{Reviewer: reviewer, Verdicts: memory(), Warn: true}

			got := handler.Handle(t.Context(), write)
			if !got.Allowed {
				t.Errorf("the write is refused with %q, want it allowed", got.Result.Message)
			}

			for _, manager := range []string{"kubectl", "kustomize-controller"} {
				got := handler.Handle(t.Context(), dryRunBy(manager, write))

				if refused := !got.Allowed; refused != tt.wantRefused {
					t.Errorf("dry run of %s: refused = %t, want %t", manager, refused, tt.wantRefused)
				}
				if isTimeout := got.Result.Reason == metav1.StatusReasonTimeout; isTimeout != tt.wantRefused {
					t.Errorf("dry run of %s: reason = %q, want Timeout: %t", manager, got.Result.Reason, tt.wantRefused)
				}
				if !strings.Contains(fmt.Sprint(got.Warnings), "[ChartPending]") {
					t.Errorf("dry run of %s: warnings = %q, want ChartPending", manager, got.Warnings)
				}
			}
		})
	}
}

// missingChart answers every request for a chart with an error.
type missingChart struct {
	plan.Facts
	err error
}

func (f missingChart) Chart(chart.Ref) (*chart.Chart, error) { return nil, f.err }
