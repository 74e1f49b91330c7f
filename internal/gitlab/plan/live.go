package plan

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// LiveObjects is an optional interface of a Facts that can read a cluster. It supplies the objects that a change is
// compared with, to find refused updates and lost volumes.
type LiveObjects interface {
	// Live returns the release's objects that have immutable fields, and all PersistentVolumeClaims in its namespace.
	Live(ctx context.Context, release object.ReleaseKey) ([]*unstructured.Unstructured, error)
}

// LiveOf returns the live objects of a release. It returns nil if the facts do not come from a cluster.
func LiveOf(ctx context.Context, facts Facts, release object.ReleaseKey) ([]*unstructured.Unstructured, error) {
	cluster, readsCluster := facts.(LiveObjects)
	if !readsCluster {
		return nil, nil
	}
	return cluster.Live(ctx, release)
}
