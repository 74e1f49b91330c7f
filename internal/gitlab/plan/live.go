package plan

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// LiveObjects is implemented by the Facts that can read a cluster.
type LiveObjects interface {
	// Live returns the objects of a release that have immutable fields, and all claims of its namespace.
	Live(ctx context.Context, release object.ReleaseKey) ([]*unstructured.Unstructured, error)
}

// LiveOf returns the live objects of a release, and none for facts that read no cluster.
func LiveOf(ctx context.Context, facts Facts, release object.ReleaseKey) ([]*unstructured.Unstructured, error) {
	if cluster, ok := facts.(LiveObjects); ok {
		return cluster.Live(ctx, release)
	}
	return nil, nil
}
