package webhooks

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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

const renderable = good + "  objectStorage: {connectionSecretRef: {name: storage, key: connection}}\n"

// starved is the real check, which gets no more time after a number of steps. A step is a read or a render.
type starved struct {
	*admit.Reviewer
	left int
	// busy says that only the render processes are starved, and the review has time left.
	busy bool
	end  context.CancelFunc
}

func newStarved(t *testing.T) *starved {
	t.Helper()
	s := &starved{}
	renderer := render.NewInProcess()
	known := map[string]render.Result{}
	s.Reviewer = reviewerOf(t, func(ctx context.Context, req render.Request) (render.Result, error) {
		if s.step() && s.busy {
			return render.Result{}, sandbox.ErrBusy
		}
		key := req.Chart.Digest + values.Digest(req.Values)
		result, found := known[key]
		if found || ctx.Err() != nil {
			return result, ctx.Err()
		}
		result, err := renderer.Render(ctx, req)
		if err == nil {
			known[key] = result
		}
		return result, err
	})
	s.Facts = starvedFacts{s.Facts, s}
	return s
}

// step reports whether the steps are used up.
func (s *starved) step() bool {
	s.left--
	if s.left < 0 && !s.busy {
		s.end()
	}
	return s.left < 0
}

// limit replaces the clock of a review, so that a busy machine takes the same steps.
func (s *starved) limit(ctx context.Context) context.Context {
	ctx, s.end = context.WithCancel(context.WithoutCancel(ctx))
	return ctx
}

func (s *starved) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	return s.Reviewer.Verdict(s.limit(ctx), next, stored)
}

func (s *starved) StagedVerdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	return s.Reviewer.StagedVerdict(s.limit(ctx), next, stored)
}

// everyAnswer sends a request with no step, one step and so on, until it has enough.
func (s *starved) everyAnswer(t *testing.T, req admission.Request) []admission.Response {
	t.Helper()
	var answers []admission.Response
	for {
		s.left = len(answers)
		h := &Handler{Reviewer: s, Verdicts: memory(), Warn: true}
		answers = append(answers, h.Handle(t.Context(), req))
		if s.left >= 0 {
			return answers
		}
	}
}

type starvedFacts struct {
	plan.Facts
	of *starved
}

func (f starvedFacts) Chart(ref chart.Ref) (*chart.Chart, error) {
	if !f.of.busy {
		f.of.step()
	}
	return f.Facts.Chart(ref)
}

func (f starvedFacts) ConfigMap(ctx context.Context, namespace, name string) (plan.Content, error) {
	if !f.of.busy && f.of.step() {
		return plan.Content{}, ctx.Err()
	}
	return f.Facts.ConfigMap(ctx, namespace, name)
}

func dryRunBy(manager string, req admission.Request) admission.Request {
	req.DryRun = new(true)
	req.Options.Raw = fmt.Appendf(nil, `{"fieldManager": %q}`, manager)
	return req
}

func TestNoWrongValuePassesAStarvedDryRun(t *testing.T) {
	const (
		wrongClass = "values: {global: {ingress: {enabled: true, class: NGINX}}}"
		reference  = "valuesFrom: [{kind: ConfigMap, name: values, optional: true}], "
	)
	s := newStarved(t)
	running := object(t, renderable+"status: {version: 10.4.1}")
	withChart := func(text string) *unstructured.Unstructured { return object(t, renderable+"  chart: {"+text+"}") }
	downgrade := strings.Replace(renderable, "10.4.1", "10.3.0", 1)
	for name, c := range map[string]struct {
		req  admission.Request
		code string
		// certain says that the code is in every answer.
		certain bool
	}{
		"an invalid object":       {request(t, withChart(wrongClass), nil), "ObjectInvalid", false},
		"an edit with valuesFrom": {request(t, withChart(reference+wrongClass), running), "ObjectInvalid", false},
		"a wrong type":            {request(t, withChart("values: {global: {hosts: {https: maybe}}}"), running), "SchemaViolation", false},
		"a wrong field":           {request(t, object(t, strings.Replace(renderable, "gitlab.example.com", "gitlab", 1)), running), "spec.hostname", true},
		"a downgrade":             {request(t, object(t, downgrade+"  chart: {"+reference+"}"), running), "VersionDowngrade", true},
	} {
		for _, way := range []struct {
			manager string
			busy    bool
		}{{"kubectl", false}, {"kubectl", true}, {"kustomize-controller", false}, {"kustomize-controller", true}} {
			s.busy = way.busy
			answers := s.everyAnswer(t, dryRunBy(way.manager, c.req))
			for steps, got := range answers {
				mayRetry := !c.certain && steps < len(answers)-1
				retries := mayRetry && strings.Contains(got.Result.Message, "try again")
				if got.Allowed || !retries && !strings.Contains(got.Result.Message, c.code) {
					t.Errorf("%s, %+v, after %d steps: allowed is %t, with %q", name, way, steps, got.Allowed, got.Result.Message)
				}
			}
		}
	}
}

func TestADryRunOfAnUpgradePassesOnlyWithEveryChartRendered(t *testing.T) {
	s := newStarved(t)
	s.busy = true
	running := object(t, strings.Replace(renderable, "10.4.1", "10.3.0", 1)+"status: {version: 10.3.0}")
	answers := s.everyAnswer(t, dryRunBy("kubectl", request(t, object(t, strings.Replace(renderable, "10.4.1", "10.5.0", 1)), running)))
	for steps, got := range answers {
		if got.Allowed != (steps == len(answers)-1) {
			t.Errorf("after %d of %d renders: %+v", steps, len(answers)-1, got.AdmissionResponse)
		}
	}
}

func TestAStarvedDryRunLosesNoWarningOfAZeroedValue(t *testing.T) {
	s := newStarved(t)
	s.busy = true
	s.Facts = build.Facts{Charts: build.Catalogue(t, fstest.MapFS{
		"gitlab/Chart.yaml": {Data: []byte("apiVersion: v2\nname: gitlab\nversion: 10.4.1\nappVersion: v19.4.1\n")},
		"gitlab/templates/settings.yaml": {Data: []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: gitlab-settings}\n" +
			"data:\n  port: {{ .Values.global.psql.port | int | quote }}\n")},
	})}
	wrongPort := object(t, renderable+"  chart: {values: {global: {psql: {port: abc}}}}")
	answers := s.everyAnswer(t, dryRunBy("kubectl", request(t, wrongPort, nil)))
	for steps, got := range answers {
		warned := strings.Contains(fmt.Sprint(got.Warnings), "[ValueMisread]")
		if got.Allowed && !warned || !got.Allowed && steps == len(answers)-1 {
			t.Errorf("after %d renders: %+v", steps, got.AdmissionResponse)
		}
	}
}

func TestOnlyADryRunIsRefusedForWantOfTime(t *testing.T) {
	h := handlerOf(t, func(context.Context, render.Request) (render.Result, error) {
		return render.Result{}, sandbox.ErrTimeout
	})
	admitted := 0
	h.Verdicts.Admitted = func(context.Context, *unstructured.Unstructured, finding.Verdict) { admitted++ }
	write := request(t, object(t, renderable), nil)
	admits := func(req admission.Request) {
		t.Helper()
		got := h.Handle(t.Context(), req)
		if !got.Allowed || !strings.Contains(fmt.Sprint(got.Warnings), "[RenderSkipped]") {
			t.Errorf("answered with %+v", got.AdmissionResponse)
		}
	}
	admits(write)
	// The second entry remembers the verdict of that write.
	for _, entry := range []*Handler{h, {Reviewer: h.Reviewer, Verdicts: h.Verdicts}} {
		got := entry.Handle(t.Context(), dryRunBy("kubectl", write))
		if got.Allowed || got.Result.Reason != metav1.StatusReasonTimeout || !strings.Contains(got.Result.Message, "webhooks.admitUncheckedDryRuns") {
			t.Errorf("a dry run is answered with %+v", got.AdmissionResponse)
		}
	}
	if admitted != 1 {
		t.Errorf("%d requests are counted as admitted, want the write alone", admitted)
	}
	h.Verdicts.AdmitUncheckedDryRuns = true
	admits(dryRunBy("kubectl", write))
}
