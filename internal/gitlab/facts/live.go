package facts

import (
	"context"
	"fmt"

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

// listLimit is the most objects of one kind that an admission request reads.
const listLimit = 500

const kindClaimList = "PersistentVolumeClaimList"

// Live returns the workloads and Services of a release, and all PersistentVolumeClaims in its namespace.
// The webhook compares a change with these objects to find changed immutable fields and lost volumes.
func (c *Cluster) Live(ctx context.Context, release object.ReleaseKey) ([]*unstructured.Unstructured, error) {
	if !c.watches(release.Namespace) {
		return nil, nil
	}

	listKinds := []schema.GroupVersionKind{
		{Group: "apps", Version: "v1", Kind: "StatefulSetList"},
		{Group: "apps", Version: "v1", Kind: "DeploymentList"},
		{Group: "apps", Version: "v1", Kind: "DaemonSetList"},
		{Version: "v1", Kind: kindClaimList},
		{Version: "v1", Kind: "ServiceList"},
		{Group: "batch", Version: "v1", Kind: "JobList"},
	}

	// An admission request has little time, so the kinds are listed in parallel.
	lists := make([]unstructured.UnstructuredList, len(listKinds))
	var group errgroup.Group
	for i, listKind := range listKinds {
		lists[i].SetGroupVersionKind(listKind)
		group.Go(func() error {
			return c.Objects.live.List(ctx, &lists[i], releaseListOptions(release, listKind.Kind)...)
		})
	}
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("list the objects of %s: %w", release, err)
	}

	var objects []*unstructured.Unstructured
	for _, list := range lists {
		for i := range list.Items {
			objects = append(objects, &list.Items[i])
		}
	}
	return objects, nil
}

// releaseListOptions selects the objects of a release by its labels.
// Claims are not filtered, because the claims that a StatefulSet creates do not have those labels.
func releaseListOptions(release object.ReleaseKey, listKind string) []client.ListOption {
	options := []client.ListOption{client.InNamespace(release.Namespace), client.Limit(listLimit)}
	if listKind != kindClaimList {
		options = append(options, client.MatchingLabels(release.Labels()))
	}
	return options
}

// ChartLabels returns the helm.sh/chart label of each Deployment in a namespace, keyed by the Deployment's name.
// The label shows which chart version is running.
func (c *Cluster) ChartLabels(ctx context.Context, namespace string) (map[string]string, error) {
	const chartLabel = "helm.sh/chart"

	if !c.watches(namespace) {
		return nil, nil
	}

	list := metav1.PartialObjectMetadataList{APIVersion: "apps/v1", Kind: "DeploymentList"}
	options := []client.ListOption{client.InNamespace(namespace), client.HasLabels{chartLabel}, client.Limit(listLimit)}
	if err := c.Objects.live.List(ctx, &list, options...); err != nil {
		return nil, fmt.Errorf("list the Deployments of namespace %s: %w", namespace, err)
	}

	labels := make(map[string]string, len(list.Items))
	for _, deployment := range list.Items {
		labels[deployment.Name] = deployment.Labels[chartLabel]
	}
	return labels, nil
}
