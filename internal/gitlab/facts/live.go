package facts

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// +kubebuilder:rbac:groups="",resources=services;persistentvolumeclaims,verbs=list
// +kubebuilder:rbac:groups=apps,resources=deployments;statefulsets;daemonsets,verbs=list
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=list

// maxLive bounds the objects of one kind that an admission request reads.
const maxLive = 500

// Live returns the workloads and Services of a release, and the claims of its namespace: those of a
// StatefulSet have no release labels.
func (c *Cluster) Live(ctx context.Context, release object.ReleaseKey) ([]*unstructured.Unstructured, error) {
	if !c.watches(release.Namespace) {
		return nil, nil
	}

	claims := schema.GroupVersionKind{Version: "v1", Kind: "PersistentVolumeClaimList"}
	apps := schema.GroupVersion{Group: "apps", Version: "v1"}.WithKind
	kinds := []schema.GroupVersionKind{
		apps("StatefulSetList"), apps("DeploymentList"), apps("DaemonSetList"), claims,
		{Version: "v1", Kind: "ServiceList"}, {Group: "batch", Version: "v1", Kind: "JobList"},
	}
	found := make([][]*unstructured.Unstructured, len(kinds))
	var group errgroup.Group
	for i, kind := range kinds {
		group.Go(func() error {
			options := []client.ListOption{client.InNamespace(release.Namespace), client.Limit(maxLive)}
			if kind != claims {
				options = append(options, client.MatchingLabels(release.Labels()))
			}
			var list unstructured.UnstructuredList
			list.SetGroupVersionKind(kind)
			err := c.Objects.live.List(ctx, &list, options...)
			for j := range list.Items {
				found[i] = append(found[i], &list.Items[j])
			}
			return err //nolint:wrapcheck // wrapped below
		})
	}

	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("list the objects of %s: %w", release, err)
	}

	return slices.Concat(found...), nil
}

// ChartLabels returns the label helm.sh/chart of the Deployments in a namespace, by their names.
func (c *Cluster) ChartLabels(ctx context.Context, namespace string) (map[string]string, error) {
	const label = "helm.sh/chart"
	if !c.watches(namespace) {
		return nil, nil
	}

	list := metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "DeploymentList"}}
	err := c.Objects.live.List(
		ctx,
		&list,
		client.InNamespace(namespace),
		client.HasLabels{label},
		client.Limit(maxLive),
	)
	if err != nil {
		return nil, fmt.Errorf("list the Deployments of namespace %s: %w", namespace, err)
	}

	labels := make(map[string]string, len(list.Items))
	for _, d := range list.Items {
		labels[d.Name] = d.Labels[label]
	}

	return labels, nil
}
