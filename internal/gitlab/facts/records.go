package facts

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// A record outlives its GitLabCore, so only a list finds it.
//
// +kubebuilder:rbac:groups="",resources=configmaps,verbs=list

var _ plan.RecordLister = (*Cluster)(nil)

// Records returns the data of the version records of a namespace, by the names of their GitLabCores.
func (c *Cluster) Records(ctx context.Context, namespace string) (map[string]map[string]string, error) {
	records := map[string]map[string]string{}
	if !c.watches(namespace) {
		return records, nil
	}

	var list corev1.ConfigMapList
	err := c.Objects.live.List(
		ctx,
		&list,
		client.InNamespace(namespace),
		client.HasLabels{"operator.gitlab.com/record-of"},
		client.Limit(maxLive),
	)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("list the version records of namespace %s: %w", namespace, err)
	}

	for i := range list.Items {
		if owner, ok := version.RecordOwner(list.Items[i].Name); ok {
			records[owner] = list.Items[i].Data
		}
	}

	return records, nil
}
