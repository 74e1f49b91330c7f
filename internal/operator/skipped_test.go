package operator

import (
	"context"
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

// fixedFindings is a reviewer that always finds the same.
type fixedFindings []finding.Fault

func (fixedFindings) Handles(schema.GroupVersionKind) bool { return true }

func (f fixedFindings) Verdict(context.Context, *unstructured.Unstructured, *unstructured.Unstructured) (finding.Verdict, error) {
	return finding.Verdict{Faults: f}, nil
}

func TestAWriteThatIsAdmittedWithoutARenderIsCountedOnce(t *testing.T) {
	verdicts := &webhooks.Verdicts{TTL: time.Hour, Limit: 10, Now: time.Now}
	if err := countSkippedChecks(verdicts); err != nil {
		t.Fatal(err)
	}
	skipped := finding.Fault{Severity: finding.Warning, Code: finding.RenderSkipped}
	for name, findings := range map[string]fixedFindings{
		"checked": {},
		"skipped": {skipped, skipped},
		"refused": {skipped, {Severity: finding.Error, Code: finding.SchemaViolation}},
	} {
		request := admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
			Operation: admissionv1.Create, Namespace: "a",
			Object: runtime.RawExtension{Raw: []byte(`{"apiVersion": "apps.gitlab.com/v2alpha1", "kind": "GitLabCore", "metadata": {"name": "` + name + `"}}`)},
		}}
		for _, mutating := range []bool{true, false} {
			(&webhooks.Handler{Reviewer: findings, Verdicts: verdicts, Warn: mutating}).Handle(t.Context(), request)
		}
	}
	unreadable := admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{Operation: admissionv1.Create, Object: runtime.RawExtension{Raw: []byte("{")}}}
	if answer := (&webhooks.ReleaseHandler{Reviewer: fixedFindings{}, Verdicts: verdicts}).Handle(t.Context(), unreadable); !answer.Allowed {
		t.Errorf("a release whose check fails is refused: %v", answer.Result)
	}
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, family := range families {
		if family.GetName() == "portcullis_admission_skipped_checks_total" {
			for _, series := range family.GetMetric() {
				got[series.GetLabel()[0].GetValue()] = series.GetCounter().GetValue()
			}
		}
	}
	if diff := cmp.Diff(map[string]float64{"RenderSkipped": 1, "ChartPending": 0, "CheckFailed": 1}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
