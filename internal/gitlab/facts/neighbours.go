package facts

import (
	"context"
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

// Neighbour reads a Gateway or a GatewayClass that a release in the namespace references.
// It returns nil if the object is missing or cannot be read.
func (c *Cluster) Neighbour(ctx context.Context, namespace string, ref plan.NamedObject) *unstructured.Unstructured {
	if !c.watches(namespace) {
		return nil
	}

	obj := &unstructured.Unstructured{}
	obj.SetGroupVersionKind(schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind))

	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
	if err := c.Objects.live.Get(ctx, key, obj); err != nil {
		return nil
	}
	return obj
}

// Neighbours lists the networking objects of one kind in a namespace, so that checks can see routes that the chart does
// not render. complete is false if further objects may exist, for example because the request failed.
func (c *Cluster) Neighbours(
	ctx context.Context,
	namespace string,
	kind schema.GroupKind,
) (objects []*unstructured.Unstructured, complete bool) {
	if !c.watches(namespace) || !isListableKind(kind.Kind) {
		return nil, false
	}

	capabilities, err := c.Served.Get(ctx)
	if err != nil {
		return nil, false
	}

	groupVersion, served := findServedVersion(capabilities.APIVersions, kind)
	if !served {
		// A kind that is not served has no objects, but a partial discovery may have missed the kind.
		return nil, !capabilities.Partial
	}

	var list unstructured.UnstructuredList
	list.SetGroupVersionKind(groupVersion.WithKind(kind.Kind + "List"))
	if err := c.Objects.live.List(ctx, &list, client.InNamespace(namespace), client.Limit(listLimit)); err != nil {
		return nil, false
	}

	objects = make([]*unstructured.Unstructured, len(list.Items))
	for i := range list.Items {
		objects[i] = &list.Items[i]
	}
	return objects, list.GetContinue() == ""
}

// isListableKind reports whether the operator's RBAC rules allow it to list a networking kind.
func isListableKind(kind string) bool {
	switch kind {
	case "Service", "Ingress", "HTTPRoute", "TCPRoute", "ClientTrafficPolicy", "BackendTrafficPolicy", "SecurityPolicy":
		return true
	default:
		return false
	}
}

// findServedVersion returns the first API version that serves a kind.
// The entries for kinds have Helm's format, such as "networking.k8s.io/v1/Ingress".
func findServedVersion(apiVersions []string, kind schema.GroupKind) (schema.GroupVersion, bool) {
	for _, entry := range apiVersions {
		apiVersion, isSameKind := strings.CutSuffix(entry, "/"+kind.Kind)
		if !isSameKind {
			continue
		}

		groupVersion, err := schema.ParseGroupVersion(apiVersion)
		if err == nil && groupVersion.Group == kind.Group {
			return groupVersion, true
		}
	}
	return schema.GroupVersion{}, false
}
