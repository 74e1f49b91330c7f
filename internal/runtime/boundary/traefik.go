package boundary

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkTraefikRoute refuses a Traefik IngressRouteTCP with a backend outside the release's namespace, because such
// a route would publish a server that the release does not own. It returns nil if the route is allowed.
func checkTraefikRoute(release object.ReleaseKey, ingressRoute *unstructured.Unstructured) *Refusal {
	for i, route := range values.MapsAt(ingressRoute.Object, "spec", "routes") {
		for j, service := range values.MapsAt(route, "services") {
			if isLocalTraefikService(service, release.Namespace) {
				continue
			}

			field := fmt.Sprintf("spec.routes[%d].services[%d]", i, j)
			return &Refusal{
				Field: field,
				Value: values.StringAt(service, "name"),
				Text:  fmt.Sprintf("%s must be a Service in %q", field, release.Namespace),
			}
		}
	}

	return nil
}

// isLocalTraefikService reports whether the backend of a route is a Kubernetes Service in the release's namespace.
func isLocalTraefikService(service map[string]any, releaseNamespace string) bool {
	// A name of the form "<service>@<provider>" refers to another configuration provider of Traefik.
	if strings.Contains(values.StringAt(service, "name"), "@") {
		return false
	}

	namespace := values.StringAt(service, "namespace")
	return namespace == "" || namespace == releaseNamespace
}
