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

// HelmReleases returns the Flux HelmReleases that may install into a namespace. A HelmRelease can target any namespace,
// so the whole cluster is listed. The error wraps fs.ErrPermission if the operator may not list HelmReleases at all.
func (c *Cluster) HelmReleases(ctx context.Context, namespace string) ([]unstructured.Unstructured, error) {
	if !c.watches(namespace) {
		return nil, nil
	}

	var list unstructured.UnstructuredList
	list.SetGroupVersionKind(schema.GroupVersionKind{Group: flux.GroupHelm, Version: "v2", Kind: "HelmReleaseList"})

	err := c.Objects.live.List(ctx, &list)
	if apierrors.IsForbidden(err) {
		// An operator that is confined to some namespaces may still be allowed to list this namespace.
		err = c.Objects.live.List(ctx, &list, client.InNamespace(namespace))
	}

	switch {
	case apimeta.IsNoMatchError(err) || apierrors.IsNotFound(err):
		return nil, nil // Flux is not installed.
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("list HelmReleases: %w: %w", fs.ErrPermission, err)
	case err != nil:
		return nil, fmt.Errorf("list HelmReleases: %w", err)
	}

	return list.Items, nil
}
