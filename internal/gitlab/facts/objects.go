package facts

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// Objects reads the kinds a review depends on. No other kind can be read through it, whatever the reader behind it may.
type Objects struct{ live, cached client.Reader }

// ObjectsOf reads ConfigMaps live, since an old copy would make the verdict of a moment ago, and the resources of ours from
// the cache whose watches also wake those that build on them.
func ObjectsOf(live, cached client.Reader) Objects { return Objects{live: live, cached: cached} }

func (o Objects) configMap(ctx context.Context, key client.ObjectKey, into *corev1.ConfigMap) error {
	return o.live.Get(ctx, key, into) //nolint:wrapcheck // read wraps it
}

// exists reads the metadata of an object that a resource names.
func (o Objects) exists(ctx context.Context, key client.ObjectKey, into *metav1.PartialObjectMetadata) error {
	return o.live.Get(ctx, key, into) //nolint:wrapcheck // read wraps it
}

func (o Objects) instances(ctx context.Context, namespace string) ([]v2alpha1.GitLabCore, error) {
	var list v2alpha1.GitLabCoreList
	err := o.cached.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy) // Nothing of them is changed.
	return list.Items, err                                                                        //nolint:wrapcheck // Instances wraps it
}

func (o Objects) resource(ctx context.Context, key client.ObjectKey, into plan.Object) error {
	return o.cached.Get(ctx, key, into) //nolint:wrapcheck // read wraps it
}
