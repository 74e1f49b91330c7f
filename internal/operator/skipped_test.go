package operator

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/webhooks"
)

func TestSkippedChecksMetricCountsEachAdmittedWriteOnce(t *testing.T) {
	verdicts := &webhooks.Verdicts{TTL: time.Hour, Limit: 10, Now: time.Now}
	if err := countSkippedChecks(verdicts); err != nil {
		t.Fatalf("countSkippedChecks() error = %v", err)
	}
	renderSkipped := finding.Fault{Severity: finding.Warning, Code: finding.RenderSkipped}
	schemaViolation := finding.Fault{Severity: finding.Error, Code: finding.SchemaViolation}

	// Only the second write counts, and only once, although it has two warnings and passes two webhooks.
	createCore(t, verdicts, "checked", fixedFindings{})
	createCore(t, verdicts, "skipped", fixedFindings{renderSkipped, renderSkipped})
	createCore(t, verdicts, "refused", fixedFindings{renderSkipped, schemaViolation})

	// A release that cannot be parsed is admitted, and counts as a failed check.
	releases := &webhooks.ReleaseHandler{Reviewer: fixedFindings{}, Verdicts: verdicts}
	response := releases.Handle(t.Context(), createRequest("{"))
	if !response.Allowed {
		t.Errorf("the release is refused with %v, want it allowed", response.Result)
	}

	want := map[string]float64{"RenderSkipped": 1, "ChartPending": 0, "CheckFailed": 1}
	if diff := cmp.Diff(want, counterByLabel(t, "portcullis_admission_skipped_checks_total")); diff != "" {
		t.Errorf("skipped checks (-want +got):\n%s", diff)
	}
}

// createCore sends a new GitLabCore, whose review has the given findings, to the mutating and the validating webhook.
func createCore(t *testing.T, verdicts *webhooks.Verdicts, name string, findings fixedFindings) {
	t.Helper()

	const core = `{"apiVersion": "apps.gitlab.com/v2alpha1", "kind": "GitLabCore", "metadata": {"name": %q}}`
	request := createRequest(fmt.Sprintf(core, name))
	request.Namespace = "a"

	mutating := &webhooks.Handler{Reviewer: findings, Verdicts: verdicts, Warn: true}
	validating := &webhooks.Handler{Reviewer: findings, Verdicts: verdicts}
	mutating.Handle(t.Context(), request)
	validating.Handle(t.Context(), request)
}

// createRequest returns the admission request to create an object from JSON.
func createRequest(object string) admission.Request {
	return admission.Request{
		Operation: admissionv1.Create,
		Object:    runtime.RawExtension{Raw: []byte(object)}}
}

// counterByLabel returns the values of a counter that has one label.
func counterByLabel(t *testing.T, name string) map[string]float64 {
	t.Helper()

	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatalf("gathering the metrics: %v", err)
	}

	counts := map[string]float64{}
	for _, family := range families {
		if family.GetName() == name {
			for _, series := range family.GetMetric() {
				counts[series.GetLabel()[0].GetValue()] = series.GetCounter().GetValue()
			}
		}
	}

	return counts
}

// fixedFindings is a reviewer that always finds the same.
type fixedFindings []finding.Fault

func (fixedFindings) Handles(schema.GroupVersionKind) bool { return true }

func (f fixedFindings) Verdict(_ context.Context, _, _ *unstructured.Unstructured) (finding.Verdict, error) {
	return finding.Verdict{Faults: f}, nil
}
