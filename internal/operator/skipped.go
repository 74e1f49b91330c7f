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

// countSkippedChecks counts and logs the checks that admit a resource without having rendered it,
// and counts those that admit one because they failed. Flux and Argo CD only log the warning that
// says so.
func countSkippedChecks(verdicts *webhooks.Verdicts) error {
	skipped := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "portcullis_admission_skipped_checks_total",
		Help: "Checks of the webhooks that admitted a resource without a complete check, by the code of their warning or CheckFailed.",
	}, []string{"code"})
	codes := []finding.Code{finding.RenderSkipped, finding.ChartPending}
	for _, code := range codes {
		skipped.WithLabelValues(string(code)) // increase() does not see a series that begins at 1.
	}

	metrics.Registry.Unregister(skipped)
	if err := metrics.Registry.Register(skipped); err != nil {
		return fmt.Errorf("register the metric of skipped checks: %w", err)
	}

	verdicts.Unchecked = skipped.WithLabelValues("CheckFailed").Inc
	verdicts.Admitted = func(ctx context.Context, u *unstructured.Unstructured, verdict finding.Verdict) {
		for _, code := range codes {
			if slices.ContainsFunc(verdict.Faults, func(f finding.Fault) bool { return f.Code == code }) {
				skipped.WithLabelValues(string(code)).Inc()
				logf.FromContext(ctx).
					Info("admitted without a complete check", "code", code, "kind", u.GetKind(), "namespace", u.GetNamespace(), "name", u.GetName())
			}
		}
	}
	return nil
}
