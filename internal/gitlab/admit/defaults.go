package admit

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
)

// WithDefaults returns a copy of a new resource with the defaults that the mutating webhook stores.
func (*Reviewer) WithDefaults(resource *unstructured.Unstructured) *unstructured.Unstructured {
	return derive.WithDefaults(resource)
}

// checkStoredDefaults warns the author of an update if the resource will show a default that a chart value replaces.
func checkStoredDefaults(_ context.Context, s *subject) ([]finding.Fault, error) {
	if s.request.Old == nil || s.hasCallerBaseline() {
		return nil, nil
	}

	var faults []finding.Fault
	for _, stale := range derive.StaleDefaults(s.object) {
		faults = append(faults, finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ShadowedField,
			Field:    stale.ReplacedBy.Under("spec.chart.values"),
			Message:  fmt.Sprintf("takes effect, but %s still shows the stored default %v", stale.Field, stale.Value),
			Remedy:   "set " + stale.Field + " instead of this value",
		})
	}
	return faults, nil
}
