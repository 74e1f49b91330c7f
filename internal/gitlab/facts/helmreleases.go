package facts

import (
	"context"
	"fmt"
	"io/fs"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// +kubebuilder:rbac:groups=helm.toolkit.fluxcd.io,resources=helmreleases,verbs=list

// HelmReleases returns the HelmReleases of the cluster, since any of them may install into the
// namespace. An operator that is confined to some namespaces gets those of that namespace. A
// cluster without Flux has none.
func (c *Cluster) HelmReleases(ctx context.Context, namespace string) ([]unstructured.Unstructured, error) {
	if !c.watches(namespace) {
		return nil, nil
	}

	var list unstructured.UnstructuredList
	list.SetGroupVersionKind(schema.GroupVersionKind{Group: flux.GroupHelm, Version: "v2", Kind: "HelmReleaseList"})
	err := c.Objects.live.List(ctx, &list)
	if apierrors.IsForbidden(err) {
		err = c.Objects.live.List(ctx, &list, client.InNamespace(namespace))
	}

	switch {
	case apimeta.IsNoMatchError(err) || apierrors.IsNotFound(err):
		return nil, nil
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("list HelmReleases: %w: %w", fs.ErrPermission, err)
	case err != nil:
		return nil, fmt.Errorf("list HelmReleases: %w", err)
	}

	return list.Items, nil
}
