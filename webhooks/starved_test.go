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

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// A starved review runs out of time, or of render processes, before it ends. starvedReviewer repeats a request with
// a budget of 0, 1, 2, ... steps, and returns the responses of the starved reviews and that of the complete one.

// renderableCore is a GitLabCore of chart 10.4.1 that renders without errors.
const renderableCore = good + "  objectStorage: {connectionSecretRef: {name: storage, key: connection}}\n"

func TestStarvedDryRunAdmitsNoWrongValue(t *testing.T) {
	const (
		wrongClass = "values: {global: {ingress: {enabled: true, class: NGINX}}}"
		valuesFrom = "valuesFrom: [{kind: ConfigMap, name: values, optional: true}]"
	)
	reviewer := newStarvedReviewer(t)
	running := object(t, renderableCore+"status: {version: 10.4.1}")

	tests := []struct {
		name          string
		stored        *unstructured.Unstructured
		manifest      string
		wantText      string
		mayAskToRetry bool // Finding the mistake takes steps, so a starved review may say "try again" instead.
	}{
		{
			name:          "an invalid object",
			manifest:      renderableCore + "  chart: {" + wrongClass + "}",
			wantText:      "ObjectInvalid",
			mayAskToRetry: true,
		},
		{
			name:          "an invalid object beside valuesFrom",
			stored:        running,
			manifest:      renderableCore + "  chart: {" + valuesFrom + ", " + wrongClass + "}",
			wantText:      "ObjectInvalid",
			mayAskToRetry: true,
		},
		{
			name:          "a value of the wrong type",
			stored:        running,
			manifest:      renderableCore + "  chart: {values: {global: {hosts: {https: maybe}}}}",
			wantText:      "SchemaViolation",
			mayAskToRetry: true,
		},
		{
			name:     "a host name without a domain",
			stored:   running,
			manifest: strings.Replace(renderableCore, "gitlab.example.com", "gitlab", 1),
			wantText: "spec.hostname",
		},
		{
			name:     "a downgrade",
			stored:   running,
			manifest: renderableCoreAt("10.3.0") + "  chart: {" + valuesFrom + "}",
			wantText: "VersionDowngrade",
		},
	}
	for _, tt := range tests {
		for _, manager := range []string{"kubectl", "kustomize-controller"} {
			for _, lack := range []shortage{outOfTime, outOfRenderers} {
				t.Run(fmt.Sprintf("%s/%s/%s", tt.name, manager, lack), func(t *testing.T) {
					dryRun := dryRunBy(manager, request(t, object(t, tt.manifest), tt.stored))

					starved, complete := reviewer.respondWithEveryBudget(t, lack, dryRun)

					if !refusesWith(complete, tt.wantText) {
						t.Errorf("complete review: %v, want a refusal with %q", complete.Result, tt.wantText)
					}
					for steps, got := range starved {
						asksToRetry := tt.mayAskToRetry && refusesWith(got, "try again")
						if !asksToRetry && !refusesWith(got, tt.wantText) {
							t.Errorf("after %d steps: %v, want a refusal with %q", steps, got.Result, tt.wantText)
						}
					}
				})
			}
		}
	}
}

func TestDryRunOfAnUpgradePassesOnlyWithEveryChartRendered(t *testing.T) {
	running := object(t, renderableCoreAt("10.3.0")+"status: {version: 10.3.0}")
	dryRun := dryRunBy("kubectl", request(t, object(t, renderableCoreAt("10.5.0")), running))

	starved, complete := newStarvedReviewer(t).respondWithEveryBudget(t, outOfRenderers, dryRun)

	if !complete.Allowed {
		t.Errorf("the complete review refuses with %q, want it allowed", complete.Result.Message)
	}
	if len(starved) < 2 {
		t.Errorf("renders = %d, want at least those of charts 10.4 and 10.5", len(starved))
	}
	for renders, got := range starved {
		if got.Allowed {
			t.Errorf("allowed after %d of %d renders, want a refusal", renders, len(starved))
		}
	}
}

func TestStarvedDryRunIsNeverAdmittedWithoutTheWarningOfAMisreadValue(t *testing.T) {
	// The function "int" silently turns the port "abc" into 0.
	const template = `apiVersion: v1
kind: ConfigMap
metadata: {name: gitlab-settings}
data:
  port: {{ .Values.global.psql.port | int | quote }}
`
	const chartYAML = "apiVersion: v2\nname: gitlab\nversion: 10.4.1\nappVersion: v19.4.1\n"
	reviewer := newStarvedReviewer(t)
	reviewer.Facts = build.Facts{Charts: build.Catalogue(t, fstest.MapFS{
		"gitlab/Chart.yaml":              {Data: []byte(chartYAML)},
		"gitlab/templates/settings.yaml": {Data: []byte(template)},
	})}
	wrongPort := object(t, renderableCore+"  chart: {values: {global: {psql: {port: abc}}}}")
	dryRun := dryRunBy("kubectl", request(t, wrongPort, nil))

	starved, complete := reviewer.respondWithEveryBudget(t, outOfRenderers, dryRun)

	if !allowsWith(complete, "[ValueMisread]") {
		t.Errorf("complete review: %+v, want it allowed with ValueMisread", complete.AdmissionResponse)
	}
	for renders, got := range starved {
		if got.Allowed && !allowsWith(got, "[ValueMisread]") {
			t.Errorf("warnings after %d renders = %q, want ValueMisread", renders, got.Warnings)
		}
	}
}

func TestRenderTimeoutAdmitsAWriteAndRefusesADryRun(t *testing.T) {
	mutating := handlerOf(t, func(context.Context, render.Request) (render.Result, error) {
		return render.Result{}, sandbox.ErrTimeout
	})
	validating := &Handler{Reviewer: mutating.Reviewer, Verdicts: mutating.Verdicts}
	admitted := 0
	mutating.Verdicts.Admitted = func(context.Context, *unstructured.Unstructured, finding.Verdict) { admitted++ }
	write := request(t, object(t, renderableCore), nil)

	got := mutating.Handle(t.Context(), write)
	if !allowsWith(got, "[RenderSkipped]") {
		t.Errorf("write: %+v, want it allowed with RenderSkipped", got.AdmissionResponse)
	}

	// Both webhooks refuse the dry run, although the validating one remembers the verdict of the write.
	for _, webhook := range []*Handler{mutating, validating} {
		got = webhook.Handle(t.Context(), dryRunBy("kubectl", write))
		if want := "webhooks.admitUncheckedDryRuns"; !refusesWith(got, want) {
			t.Errorf("dry run: %v, want a refusal that names %s", got.Result, want)
		}
		if got.Result.Reason != metav1.StatusReasonTimeout {
			t.Errorf("dry run: reason = %q, want Timeout", got.Result.Reason)
		}
	}
	if admitted != 1 {
		t.Errorf("%d requests are counted as admitted, want the write alone", admitted)
	}

	mutating.Verdicts.AdmitUncheckedDryRuns = true
	got = mutating.Handle(t.Context(), dryRunBy("kubectl", write))
	if !allowsWith(got, "[RenderSkipped]") {
		t.Errorf("dry run with AdmitUncheckedDryRuns: %+v, want it allowed with RenderSkipped", got.AdmissionResponse)
	}
}

// renderableCoreAt returns renderableCore with another chart version.
func renderableCoreAt(version string) string {
	return strings.Replace(renderableCore, "10.4.1", version, 1)
}

// dryRunBy returns the request as a dry run of a field manager.
func dryRunBy(manager string, req admission.Request) admission.Request {
	req.DryRun = new(true)
	req.Options.Raw = fmt.Appendf(nil, `{"fieldManager": %q}`, manager)
	return req
}

// refusesWith reports whether the response is a refusal that contains the text.
func refusesWith(response admission.Response, text string) bool {
	return !response.Allowed && strings.Contains(response.Result.Message, text)
}

// allowsWith reports whether the response admits the request with a warning that contains the text.
func allowsWith(response admission.Response, text string) bool {
	return response.Allowed && strings.Contains(fmt.Sprint(response.Warnings), text)
}
