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

// missingChart answers every request for a chart with an error.
type missingChart struct {
	plan.Facts
	err error
}

func (f missingChart) Chart(chart.Ref) (*chart.Chart, error) { return nil, f.err }

func TestADryRunIsRefusedOnlyWhileItsChartMayStillArrive(t *testing.T) {
	ref := chart.Ref{Name: "gitlab", Version: "10.4.1"}
	pending := &chart.PendingError{Ref: ref}
	unlisted := &chart.NotFoundError{Ref: ref, MayExist: true, AwaitsIndex: true}
	cause := errors.New("unavailable")
	reviewer := reviewerOf(t, render.NewInProcess().Render)
	facts := reviewer.Facts
	write := request(t, object(t, renderable), nil)
	for name, c := range map[string]struct {
		err     error
		refused bool
	}{
		"the chart is being downloaded": {pending, true},
		"the index is being downloaded": {unlisted, true},
		"the pull failed":               {&chart.PendingError{Ref: ref, Err: cause}, false},
		"the index cannot be read":      {&chart.NotFoundError{Ref: ref, MayExist: true}, false},
		"no key for a listed chart":     {&plan.UnpullableError{Missing: pending, Cause: cause}, false},
		"no key for an unlisted chart":  {&plan.UnpullableError{Missing: unlisted, Cause: cause}, false},
	} {
		reviewer.Facts = missingChart{facts, c.err}
		h := &Handler{Reviewer: reviewer, Verdicts: memory(), Warn: true}
		got := h.Handle(t.Context(), write)
		if !got.Allowed {
			t.Errorf("%s: a write is refused with %q", name, got.Result.Message)
		}
		for _, manager := range []string{"kubectl", "kustomize-controller"} {
			got = h.Handle(t.Context(), dryRunBy(manager, write))
			timedOut := got.Result.Reason == metav1.StatusReasonTimeout
			if got.Allowed == c.refused || timedOut != c.refused || !strings.Contains(fmt.Sprint(got.Warnings), "[ChartPending]") {
				t.Errorf("%s: the dry run of %s is answered with %+v", name, manager, got.AdmissionResponse)
			}
		}
	}
}
