package cli

import (
	"context"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// CheckChange returns the updates that the API server refuses, and what the change destroys in Harbor.
func (c harborChecker) CheckChange(
	ctx context.Context,
	change compare.ResourceChange,
) (map[*unstructured.Unstructured][]finding.Fault, error) {
	deleted := maps.Clone(change.Deleted)
	refused := map[*unstructured.Unstructured][]finding.Fault{}
	for before, after := range change.Updates {
		reviewer, err := c.reviewer()
		if err != nil {
			return nil, err
		}
		if faults := rules.RefusedUpdate(ctx, reviewer.Set, before, after); change.Forced[before] {
			deleted[before] = len(faults) > 0
		} else {
			refused[after] = faults
		}
	}

	found := rules.Compare(change.Before, change.After, func(u *unstructured.Unstructured) bool { return deleted[u] })
	for u, faults := range refused {
		found[u] = append(faults, found[u]...)
	}

	return found, nil
}
