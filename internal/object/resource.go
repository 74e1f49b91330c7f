package object

import (
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GuessResource returns the usual resource of a kind, such as "ingresses" for Ingress. A CRD may declare another.
func GuessResource(gvk schema.GroupVersionKind) schema.GroupVersionResource {
	// UnsafeGuessKindToResource would turn Gateway into "gatewaies".
	singular := strings.ToLower(gvk.Kind)
	if strings.HasSuffix(singular, "ay") || strings.HasSuffix(singular, "ey") {
		return gvk.GroupVersion().WithResource(singular + "s")
	}

	plural, _ := meta.UnsafeGuessKindToResource(gvk)
	return plural
}
