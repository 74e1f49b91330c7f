package facts

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// +kubebuilder:rbac:groups=networking.k8s.io,resources=ingresses,verbs=list
// +kubebuilder:rbac:groups=gateway.networking.k8s.io,resources=httproutes;tcproutes,verbs=list
// +kubebuilder:rbac:groups=gateway.envoyproxy.io,resources=clienttrafficpolicies;backendtrafficpolicies;securitypolicies,verbs=list

var _ plan.Neighbours = (*Cluster)(nil)

// Neighbour reads a Gateway or a GatewayClass.
func (c *Cluster) Neighbour(ctx context.Context, namespace string, o plan.NamedObject) *unstructured.Unstructured {
	found := &unstructured.Unstructured{}
	found.SetGroupVersionKind(schema.FromAPIVersionAndKind(o.APIVersion, o.Kind))
	if !c.watches(namespace) || c.Objects.live.Get(ctx, client.ObjectKey{
		Namespace: o.Namespace,
		Name:      o.Name,
	}, found) != nil {
		return nil
	}
	return found
}

// Neighbours lists the objects of a kind that the operator may read, in a version that the cluster serves.
func (c *Cluster) Neighbours(
	ctx context.Context,
	namespace string,
	kind schema.GroupKind,
) ([]*unstructured.Unstructured, bool) {
	readable := []string{
		"Service",
		"Ingress",
		"HTTPRoute",
		"TCPRoute",
		"ClientTrafficPolicy",
		"BackendTrafficPolicy",
		"SecurityPolicy",
	}
	if !c.watches(namespace) || !slices.Contains(readable, kind.Kind) {
		return nil, false
	}

	served, err := c.Served.Get(ctx)
	if err != nil {
		return nil, false
	}

	for _, api := range served.APIVersions {
		groupVersion, ofKind := strings.CutSuffix(api, "/"+kind.Kind)
		version, err := schema.ParseGroupVersion(groupVersion)
		if !ofKind || err != nil || version.Group != kind.Group {
			continue
		}

		var list unstructured.UnstructuredList
		list.SetGroupVersionKind(version.WithKind(kind.Kind + "List"))
		if c.Objects.live.List(ctx, &list, client.InNamespace(namespace), client.Limit(maxLive)) != nil {
			return nil, false
		}

		out := make([]*unstructured.Unstructured, len(list.Items))
		for i := range list.Items {
			out[i] = &list.Items[i]
		}

		return out, list.GetContinue() == ""
	}

	return nil, !served.Partial
}
