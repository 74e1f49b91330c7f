package cli

import (
	"context"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// CheckChange compares the Harbor resources of two revisions. For each resource, it returns the updates that the API
// server would refuse, followed by the data that the change would destroy in Harbor.
func (c harborChecker) CheckChange(
	ctx context.Context,
	change compare.ResourceChange,
) (map[*unstructured.Unstructured][]finding.Fault, error) {
	deleted := maps.Clone(change.Deleted)
	refusals := map[*unstructured.Unstructured][]finding.Fault{}

	for before, after := range change.Updates {
		reviewer, err := c.reviewer()
		if err != nil {
			return nil, err
		}

		faults := rules.RefusedUpdate(ctx, reviewer.Set, before, after)
		if change.Forced[before] {
			// With a force option, the tool answers a refused update by deleting and recreating the resource.
			deleted[before] = len(faults) > 0
		} else {
			refusals[after] = faults
		}
	}

	isDeleted := func(resource *unstructured.Unstructured) bool { return deleted[resource] }
	findings := rules.Compare(change.Before, change.After, isDeleted)
	for resource, faults := range refusals {
		findings[resource] = append(faults, findings[resource]...)
	}
	return findings, nil
}
