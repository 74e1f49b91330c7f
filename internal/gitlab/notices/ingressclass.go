package notices

import (
	"fmt"

	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// annotationIngressClass selects a controller that needs no IngressClass, such as that of GKE.
const annotationIngressClass = "kubernetes.io/ingress.class"

// checkIngressClass reports an Ingress that names an IngressClass that does not exist. The address tells nothing:
// Traefik may serve an Ingress without giving it one, and leaves it in place when it stops serving the Ingress.
func (in Input) checkIngressClass(ingress *unstructured.Unstructured) []notice {
	class := values.StringAt(ingress.Object, "spec", "ingressClassName")
	if class == "" || ingress.GetAnnotations()[annotationIngressClass] != "" {
		return nil
	}

	_, err := in.Get(object.Ref{GVK: networkingv1.SchemeGroupVersion.WithKind("IngressClass"), Name: class})
	isMissing := apierrors.IsNotFound(err)
	switch {
	case err != nil && !isMissing:
		return afterFailedRead(err)
	case isClassOfGKE(class):
		return in.checkIngressOnGKE(ingress, class, isMissing)
	case !isMissing:
		return nil
	}

	return []notice{{
		reason: v2alpha1.ReasonIngressClassMissing,
		problem: in.describeObject("Ingress", ingress.GetName()) + " names " +
			in.describeObject("IngressClass", class) + ", which does not exist",
		remedy: "set global.ingress.class to a class that exists, or install that ingress controller; " +
			"if it runs already, creating the IngressClass for it ends this warning",
		routeName: gitlabchart.RouteNameOf(ingress),
	}}
}

func isClassOfGKE(class string) bool {
	return class == "gce" || class == "gce-internal" || class == "gce-regional-external"
}

// checkIngressOnGKE reports an Ingress that names a class of GKE only in spec.ingressClassName. GKE's controller
// ignores that field, so an IngressClass counts only if some controller has given the Ingress an address.
func (in Input) checkIngressOnGKE(ingress *unstructured.Unstructured, class string, isClassMissing bool) []notice {
	mayBeServed := hasAddress(ingress) || in.isNew(ingress, v2alpha1.ReasonIngressClassMissing)
	if mayBeServed && !isClassMissing {
		return nil
	}

	return []notice{{
		reason: v2alpha1.ReasonIngressClassMissing,
		problem: in.describeObject("Ingress", ingress.GetName()) +
			" names its class only in spec.ingressClassName, which GKE ignores",
		remedy: fmt.Sprintf(`set global.ingress.class to none, and add "%s: %s" to global.ingress.annotations`,
			annotationIngressClass, class),
		routeName: gitlabchart.RouteNameOf(ingress),
	}}
}
