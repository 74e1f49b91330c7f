package startup

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// checkRails requires the stores and the public hosts of gitlab.yml.
func (n *namespace) checkRails(c *container, settings any) {
	n.checkStores(c, settings)
	n.checkBuckets(c, settings)
	n.checkFromOutside(c, settings)
	n.checkOpenBao(c, settings)

	// Auth::ContainerRegistryAuthenticationService answers "registry not enabled".
	if valueAt(settings, "registry", "enabled") == false && n.hasDeployment("registry") {
		n.fail("server", "for the registry's tokens", c.pod)
	}
}

// checkStores requires that uploads and Pages are kept in a bucket or on a persistent volume.
func (n *namespace) checkStores(c *container, settings any) {
	// Rails takes uploads whatever their section says.
	hasUploads := valueAt(settings, "uploads") != nil
	if hasUploads && !inBucket(settings, "uploads") && !c.persists("/srv/gitlab/public/uploads") {
		n.fail("store", "uploads", c.pod)
	}

	// Without either store, config/initializers/pages_storage_check.rb raises.
	local := valueAt(settings, "pages", "local_store")
	folder := cmp.Or(textAt(local, "path"), "/srv/gitlab/shared/pages")
	onVolume := valueAt(local, "enabled") == true && c.persists(folder)
	if valueAt(settings, "pages", "enabled") == true && !inBucket(settings, "pages") && !onVolume {
		n.fail("store", "pages", c.pod)
	}
}

// inBucket reports whether a kind of data has an object store of its own, or a bucket in the shared one.
func inBucket(settings any, kind string) bool {
	if valueAt(settings, kind, "object_store", "enabled") == true {
		return true
	}
	shared := valueAt(settings, "object_store")
	return valueAt(shared, "enabled") == true && textAt(shared, "objects", kind, "bucket") != ""
}

// checkOpenBao requires that something serves the URL of OpenBao, if gitlab.yml has one.
func (n *namespace) checkOpenBao(c *container, settings any) {
	address, err := url.Parse(textAt(settings, "openbao", "url"))
	if err != nil || address.Host == "" {
		return
	}

	isExternal := n.userNamed(address.String()) || n.userNamed(address.Host)
	if !isExternal && !n.hasRouteFor(address.Host) && !n.hasDeployment("openbao") {
		n.fail("route", "to OpenBao", c.pod)
	}
}

// hasRouteFor reports whether an HTTPRoute, or an Ingress of a class that exists, names a host.
func (n *namespace) hasRouteFor(host string) bool {
	return slices.ContainsFunc(n.Objects, func(obj *unstructured.Unstructured) bool {
		class := textAt(obj.Object, "spec", "ingressClassName")
		isServedIngress := obj.GetKind() == "Ingress" && n.hasClass("IngressClass", class)
		isRoute := isServedIngress || obj.GetKind() == "HTTPRoute"
		return isRoute && strings.Contains(toJSON(obj.Object["spec"]), `"`+host+`"`)
	})
}

// hasDeployment reports whether a component has a Deployment, to which the user may route.
func (n *namespace) hasDeployment(component string) bool {
	return slices.ContainsFunc(n.Objects, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "Deployment" && strings.HasSuffix(obj.GetName(), "-"+component)
	})
}
