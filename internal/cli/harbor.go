package cli

import (
	"context"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// harborKinds returns the group of the Harbor kinds. Every build has them, and none of them has a chart.
func harborKinds() kindGroup {
	// Definitions take a moment to read, which a run without a Harbor resource is spared.
	reviewer := sync.OnceValues(rules.NewReviewer)
	return kindGroup{
		kinds: v1alpha1.Kinds(),
		review: func(ctx context.Context, u *unstructured.Unstructured, _ request) (*reviewed, error) {
			r, err := reviewer()
			if err != nil {
				return nil, err
			}
			verdict, err := r.Verdict(ctx, u, nil)
			if err != nil {
				return nil, fmt.Errorf("internal error: %w", err)
			}
			return &reviewed{faults: append(verdict.Faults, r.Unknown(u)...)}, nil
		},
		schema: func(_ context.Context, u *unstructured.Unstructured) (map[string]any, error) {
			return definitionSchema(crd.Harbor, u)
		},
	}
}
