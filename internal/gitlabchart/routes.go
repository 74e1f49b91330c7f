package gitlabchart

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Routes summarizes how traffic from outside the cluster reaches a GitLab release. HTTP has to reach the component
// webservice, and SSH the component gitlab-shell. An exposed Service, such as a LoadBalancer, counts as a route.
type Routes struct {
	// HTTP lists the kinds of the objects that route the hostname to webservice, such as "Ingress". It is sorted.
	HTTP []string
	// SSH lists the kinds of the objects that route to gitlab-shell, such as "TCPRoute". It is sorted.
	SSH []string
	// Webservice is true if the release has a Service for webservice.
	Webservice bool
	// Shell is true if the release has a Service for gitlab-shell.
	Shell bool
	// TCPServices is true if a ConfigMap tells an NGINX ingress controller to forward a port to gitlab-shell.
	// The chart renders that ConfigMap even if it installs no controller.
	TCPServices bool
	// Forwarded is true if a controller in the release reads that ConfigMap.
	Forwarded bool
}

// Routes returns the routes among the revision's objects. It returns the zero value if the revision is not rendered.
func (r Revision) Routes() Routes {
	if r.Rendered == nil {
		return Routes{}
	}
	return RoutesOf(r.Rendered.Objects, r.Settings)
}

// RoutesOf finds the routes among the objects of a release. The release's values provide the hostname.
func RoutesOf(objects []*unstructured.Unstructured, release settings.Release) Routes {
	return routesFor(objects, gitLabHostnames(release))
}

// routesFor is RoutesOf for the given hostnames. Without any, a route for any host counts.
func routesFor(objects []*unstructured.Unstructured, hostnames []string) Routes {
	webServices := serviceNames(objects, "webservice")
	shellServices := serviceNames(objects, "gitlab-shell")

	routes := Routes{Webservice: len(webServices) > 0, Shell: len(shellServices) > 0}
	httpKinds := map[string]bool{}
	sshKinds := map[string]bool{}
	for _, obj := range objects {
		switch kind := obj.GetKind(); kind {
		case "Ingress", "HTTPRoute", "Route", "IngressRoute", "HTTPProxy", "VirtualService":
			if mentionsService(obj.Object["spec"], webServices) && servesHost(obj, hostnames) {
				httpKinds[kind] = true
			}
		case "TCPRoute", "IngressRouteTCP":
			if mentionsService(obj.Object["spec"], shellServices) {
				sshKinds[kind] = true
			}
		case "Service":
			if !isExposed(obj) {
				continue
			}
			if slices.Contains(webServices, obj.GetName()) {
				httpKinds[kind] = true
			} else if slices.Contains(shellServices, obj.GetName()) {
				sshKinds[kind] = true
			}
		case "ConfigMap":
			// The chart names the ConfigMap RELEASE-nginx-ingress-tcp.
			if strings.HasSuffix(obj.GetName(), "-tcp") && mentionsService(obj.Object["data"], shellServices) {
				routes.TCPServices = true
				routes.Forwarded = routes.Forwarded || isReadByController(objects, obj)
			}
		}
	}

	routes.HTTP = slices.Sorted(maps.Keys(httpKinds))
	routes.SSH = slices.Sorted(maps.Keys(sshKinds))
	return routes
}

// lacksHTTP reports whether the release has webservice but no route to it.
func (r Routes) lacksHTTP() bool {
	return r.Webservice && len(r.HTTP) == 0
}

// lacksSSH reports whether the release has gitlab-shell but no route to it. NGINX's ConfigMap alone is not a route.
func (r Routes) lacksSSH() bool {
	return r.Shell && len(r.SSH) == 0 && !r.Forwarded
}

// isReadByController reports whether a workload gets the ConfigMap as NAMESPACE/NAME in an argument, as the NGINX and
// HAProxy ingress controllers do.
func isReadByController(objects []*unstructured.Unstructured, configMap *unstructured.Unstructured) bool {
	namesConfigMap := func(arg string) bool {
		arg = strings.ReplaceAll(arg, "$(POD_NAMESPACE)", configMap.GetNamespace())
		return strings.HasSuffix(arg, "/"+configMap.GetName())
	}

	for _, obj := range objects {
		for _, container := range values.MapsAt(obj.Object, "spec", "template", "spec", "containers") {
			if values.AnyString(container["args"], namesConfigMap) {
				return true
			}
		}
	}
	return false
}

// renderedRoutesTo returns the release's routes to any of the Services, and the Services that are exposed themselves.
// It leaves out an Ingress that no controller serves.
func renderedRoutesTo(r *review, services []string) []*unstructured.Unstructured {
	routeKinds := slices.Concat(httpRouteKinds(), tcpRouteKinds())

	var routes []*unstructured.Unstructured
	for _, obj := range r.Rendered.Objects {
		isRoute := slices.ContainsFunc(routeKinds, func(gk schema.GroupKind) bool { return gk.Kind == obj.GetKind() })
		routesToService := isRoute && mentionsService(obj.Object["spec"], services) && !isUnservedIngress(r, obj)
		isExposedService := obj.GetKind() == "Service" && isExposed(obj) && slices.Contains(services, obj.GetName())
		if routesToService || isExposedService {
			routes = append(routes, obj)
		}
	}
	return routes
}

// webserviceHTTPRoutes returns the release's HTTPRoutes to webservice.
func webserviceHTTPRoutes(r *review) []*unstructured.Unstructured {
	services := serviceNames(r.Rendered.Objects, "webservice")

	var routes []*unstructured.Unstructured
	for _, obj := range r.Rendered.Objects {
		if obj.GetKind() == "HTTPRoute" && mentionsService(obj.Object["spec"], services) {
			routes = append(routes, obj)
		}
	}
	return routes
}

// serviceNames returns the names of the Services with the given "app" label.
func serviceNames(objects []*unstructured.Unstructured, app string) []string {
	var names []string
	for _, obj := range objects {
		if obj.GetKind() == "Service" && obj.GetLabels()["app"] == app {
			names = append(names, obj.GetName())
		}
	}
	return names
}

// isExposed reports whether a Service can be reached from outside the cluster.
func isExposed(service *unstructured.Unstructured) bool {
	serviceType, _ := values.At(service.Object, "spec", "type").(string)
	externalIPs, _ := values.At(service.Object, "spec", "externalIPs").([]any)
	return serviceType == "LoadBalancer" || serviceType == "NodePort" || len(externalIPs) > 0
}

// mentionsService reports whether any string in a YAML tree names one of the Services, as NAME, NAME.NAMESPACE.svc or
// NAMESPACE/NAME:PORT. Searching every string works for all kinds of route, whatever their schema.
func mentionsService(tree any, services []string) bool {
	isSeparator := func(char rune) bool { return char == '/' || char == ':' || char == '.' }
	for _, text := range values.All[string](tree, nil) {
		for word := range strings.FieldsFuncSeq(text, isSeparator) {
			if slices.Contains(services, word) {
				return true
			}
		}
	}
	return false
}
