package boundary

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkTraefikRoute refuses to publish a server of another namespace, or of another provider of Traefik.
func checkTraefikRoute(release object.ReleaseKey, o *unstructured.Unstructured) *Refusal {
	for i, route := range values.MapsAt(o.Object, "spec", "routes") {
		for j, service := range values.MapsAt(route, "services") {
			namespace := cmp.Or(values.StringAt(service, "namespace"), release.Namespace)
			name := values.StringAt(service, "name")
			if namespace != release.Namespace || strings.Contains(name, "@") {
				field := fmt.Sprintf("spec.routes[%d].services[%d]", i, j)
				return &Refusal{
					Field: field,
					Value: name,
					Text:  fmt.Sprintf("%s must be a Service in %q", field, release.Namespace),
				}
			}
		}
	}

	return nil
}
