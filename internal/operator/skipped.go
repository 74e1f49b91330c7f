package operator

import (
	"context"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// countSkippedChecks registers a metric for resources that the webhooks admit without a complete check, because a chart
// was not rendered or the check itself failed. The response has a warning too, but Flux and Argo CD only log warnings.
func countSkippedChecks(verdicts *webhooks.Verdicts) error {
	counter := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "portcullis_admission_skipped_checks_total",
		Help: "Checks of the webhooks that admitted a resource without a complete check, " +
			"by the code of their warning or CheckFailed.",
	}, []string{"code"})

	// Start each series at 0, because PromQL's increase() misses a series that first appears at 1.
	for _, code := range skippedCheckCodes() {
		counter.WithLabelValues(string(code))
	}

	// The registry is global, so it may still have the counter of an earlier manager in this process.
	metrics.Registry.Unregister(counter)
	if err := metrics.Registry.Register(counter); err != nil {
		return fmt.Errorf("register the metric of skipped checks: %w", err)
	}

	verdicts.Unchecked = counter.WithLabelValues("CheckFailed").Inc
	verdicts.Admitted = func(ctx context.Context, obj *unstructured.Unstructured, verdict finding.Verdict) {
		recordSkippedChecks(ctx, counter, obj, verdict)
	}
	return nil
}

// skippedCheckCodes returns the codes of the warnings which say that a chart was not rendered.
func skippedCheckCodes() []finding.Code {
	return []finding.Code{finding.RenderSkipped, finding.ChartPending}
}

// recordSkippedChecks counts and logs each kind of skipped check in the verdict of an admitted object.
func recordSkippedChecks(
	ctx context.Context,
	counter *prometheus.CounterVec,
	obj *unstructured.Unstructured,
	verdict finding.Verdict,
) {
	for _, code := range skippedCheckCodes() {
		hasCode := func(fault finding.Fault) bool { return fault.Code == code }
		if !slices.ContainsFunc(verdict.Faults, hasCode) {
			continue
		}

		counter.WithLabelValues(string(code)).Inc()
		logf.FromContext(ctx).Info("admitted without a complete check",
			"code", code, "kind", obj.GetKind(), "namespace", obj.GetNamespace(), "name", obj.GetName())
	}
}
