package webhooks

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// shortage is what happens to a review that has used up its steps.
type shortage string

const (
	// outOfTime counts reads and renders as steps, and then cancels the review.
	outOfTime shortage = "out of time"
	// outOfRenderers counts only renders, and then answers that all render processes are busy.
	outOfRenderers shortage = "out of renderers"
)

// starvedReviewer is the real reviewer with a budget of steps in place of its deadline. So a test can cut a review
// short at every point, and a busy machine gives the same results.
type starvedReviewer struct {
	*admit.Reviewer

	shortage     shortage
	stepsLeft    int
	cancelReview context.CancelFunc

	renderer build.Renderer
	rendered map[string]render.Result // Saves time, because each request is repeated many times.
}

func newStarvedReviewer(t *testing.T) *starvedReviewer {
	t.Helper()

	s := &starvedReviewer{renderer: render.NewInProcess().Render, rendered: map[string]render.Result{}}
	s.Reviewer = reviewerOf(t, s.render)
	s.Facts = starvedFacts{Facts: s.Facts, reviewer: s}

	return s
}

// respondWithEveryBudget sends a request with 0, 1, 2, ... steps until they suffice. starved[n] is the response
// after n steps.
func (s *starvedReviewer) respondWithEveryBudget(
	t *testing.T,
	lack shortage,
	req admission.Request,
) (starved []admission.Response, complete admission.Response) {
	t.Helper()

	s.shortage = lack
	for budget := 0; ; budget++ {
		s.stepsLeft = budget
		handler := &Handler{Reviewer: s, Verdicts: memory(), Warn: true}

		response := handler.Handle(t.Context(), req)
		if s.stepsLeft >= 0 {
			return starved, response
		}
		starved = append(starved, response)
	}
}

func (s *starvedReviewer) Verdict(
	ctx context.Context,
	next, stored *unstructured.Unstructured,
) (finding.Verdict, error) {
	return s.Reviewer.Verdict(s.replaceDeadline(ctx), next, stored)
}

func (s *starvedReviewer) StagedVerdict(
	ctx context.Context,
	next, stored *unstructured.Unstructured,
) (finding.Verdict, error) {
	return s.Reviewer.StagedVerdict(s.replaceDeadline(ctx), next, stored)
}

// replaceDeadline returns a context that only takeStep ends.
func (s *starvedReviewer) replaceDeadline(ctx context.Context) context.Context {
	ctx, s.cancelReview = context.WithCancel(context.WithoutCancel(ctx))
	return ctx
}

// takeStep spends a step, and reports whether one was left.
func (s *starvedReviewer) takeStep() bool {
	s.stepsLeft--
	if s.stepsLeft < 0 && s.shortage == outOfTime {
		s.cancelReview()
	}

	return s.stepsLeft >= 0
}

// render renders a chart at the cost of one step.
func (s *starvedReviewer) render(ctx context.Context, req render.Request) (render.Result, error) {
	if !s.takeStep() && s.shortage == outOfRenderers {
		return render.Result{}, sandbox.ErrBusy
	}

	key := req.Chart.Digest + values.Digest(req.Values)
	if result, found := s.rendered[key]; found || ctx.Err() != nil {
		return result, ctx.Err()
	}
	result, err := s.renderer(ctx, req)
	if err == nil {
		s.rendered[key] = result
	}

	return result, err
}

// starvedFacts charges a step for each read of a chart or a ConfigMap, if time is short.
type starvedFacts struct {
	plan.Facts

	reviewer *starvedReviewer
}

func (f starvedFacts) Chart(ref chart.Ref) (*chart.Chart, error) {
	if f.reviewer.shortage == outOfTime {
		f.reviewer.takeStep()
	}
	return f.Facts.Chart(ref)
}

func (f starvedFacts) ConfigMap(ctx context.Context, namespace, name string) (plan.Content, error) {
	if f.reviewer.shortage == outOfTime && !f.reviewer.takeStep() {
		return plan.Content{}, ctx.Err()
	}
	return f.Facts.ConfigMap(ctx, namespace, name)
}
