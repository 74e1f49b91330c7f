package notices

import (
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const kindGateway = "Gateway"

// isOwnGateway reports whether a parent is a Gateway in the release's namespace. No other parent may be read.
func (in Input) isOwnGateway(parent parentRef) bool {
	return parent.group == groupGateway && parent.kind == kindGateway && parent.namespace == in.Release.Namespace
}

func (in Input) getGateway(parent parentRef) (*unstructured.Unstructured, error) {
	kind := schema.GroupVersionKind{Group: groupGateway, Version: "v1", Kind: kindGateway}
	return in.Get(object.Ref{GVK: kind, Namespace: parent.namespace, Name: parent.name})
}

// checkGateway reports a parent of a route that is gone, that no controller looks after, or that its controller
// rejects. The route's own status does not tell, because a controller leaves it as it is when it stops serving it.
// A deleted GatewayClass is not reported, because Istio can serve a Gateway without one.
func (in Input) checkGateway(route *unstructured.Unstructured, parent parentRef) []notice {
	if !in.isOwnGateway(parent) {
		return nil
	}

	notAttached := func(problem, remedy string) []notice {
		return []notice{{
			reason:    v2alpha1.ReasonRouteNotAttached,
			problem:   problem,
			remedy:    remedy,
			routeName: gitlabchart.RouteNameOf(route),
		}}
	}

	name := in.describeObject(kindGateway, parent.name)
	gateway, err := in.getGateway(parent)
	switch {
	case apierrors.IsNotFound(err):
		return notAttached(name+" does not exist", "create that Gateway, or correct its name in the spec or the values")
	case err != nil:
		return afterFailedRead(err)
	case in.hasNewSpec(gateway, v2alpha1.ReasonRouteNotAttached):
		return nil
	case isObserved(gateway):
		return in.checkGatewayStatus(route, parent, gateway)
	}

	return notAttached("no controller has reported on the current spec of "+name,
		"check that its gatewayClassName names a GatewayClass whose controller runs")
}

// isObserved reports whether a controller may have seen the current generation of a Gateway. The CRD gives a new
// Gateway conditions that are Unknown, and a controller may leave out observedGeneration.
func isObserved(gateway *unstructured.Unstructured) bool {
	conditions := values.MapsAt(gateway.Object, "status", "conditions")
	return len(conditions) == 0 || slices.ContainsFunc(conditions, func(c map[string]any) bool {
		if generation, hasGeneration := c["observedGeneration"].(int64); hasGeneration {
			return generation >= gateway.GetGeneration()
		}
		return c["status"] != "Unknown"
	})
}
