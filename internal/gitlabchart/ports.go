package gitlabchart

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkBackendPorts warns if the user's own routes reach the right pods on the wrong port. For example, a route that
// bypasses Workhorse, GitLab's reverse proxy, and goes straight to Rails breaks Git over HTTPS and uploads.
func checkBackendPorts(r *review) []finding.Fault {
	web := backend{
		routeName:  routeHTTP,
		app:        "webservice",
		portName:   "http-workhorse",
		routeKinds: httpRouteKinds(),
		hostnames:  gitLabHostnames(r.Settings),
		field:      r.Fields.Hostname,
		message:    "the route to the hostname does not lead to Workhorse, so Git over HTTPS and uploads fail",
	}
	ssh := backend{
		routeName:  routeSSH,
		app:        "gitlab-shell",
		portName:   "ssh",
		routeKinds: tcpRouteKinds(),
		field:      r.Fields.Networking,
		message:    "the route for SSH leads to a port on which gitlab-shell does not take SSH connections",
	}
	return slices.Concat(web.checkPort(r), ssh.checkPort(r))
}

// backend is a component that has to receive outside traffic on one particular container port.
type backend struct {
	// routeName is the name of the component's route in AnnotationExternalRoutes.
	routeName string
	// app is the "app" label of the component's pods and Services.
	app string
	// portName is the name of the right container port.
	portName string
	// routeKinds are the kinds of route that can carry the traffic.
	routeKinds []schema.GroupKind
	// hostnames, if set, restricts the check to the user's routes for these names.
	hostnames []string
	// field is the field that the warning points to.
	field string
	// message is the text of the warning.
	message string
}

// namedPort is a port of a container or a Service. A route can refer to it by number or by name.
type namedPort struct {
	number string
	name   string
}

func (p namedPort) matches(numberOrName string) bool {
	return numberOrName == p.number || numberOrName == p.name
}

// checkPort warns if the user has routes to the backend, and neither they nor the release's reach the right port.
func (b backend) checkPort(r *review) []finding.Fault {
	containerPort, found := b.findContainerPort(r)
	if !found || !needsRoute(r, b.routeName) {
		return nil
	}

	services := serviceNames(r.Rendered.Objects, b.app)
	mayWork := func(route *unstructured.Unstructured) bool { return mayReachPort(r, route, services, containerPort) }
	if slices.ContainsFunc(renderedRoutesTo(r, services), mayWork) {
		return nil
	}

	userRoutes := findUserRoutes(r, b.app, b.routeKinds, b.hostnames)
	if len(userRoutes) == 0 || slices.ContainsFunc(userRoutes, mayWork) {
		return nil
	}

	fault := r.warn(warning{
		code:    finding.NoRoute,
		id:      "port for " + b.routeName,
		origin:  values.Origin{Field: b.field},
		message: b.message,
		remedy:  b.portRemedy(r, userRoutes[0], containerPort),
	})
	return []finding.Fault{withRouteName(fault, b.routeName)}
}

// findContainerPort returns the port named portName from the backend's pods, or else their only port.
func (b backend) findContainerPort(r *review) (namedPort, bool) {
	containers := containersOf(r.Rendered.Objects, b.app)
	ports := make([]map[string]any, 0, len(containers))
	for _, container := range containers {
		ports = append(ports, values.MapsAt(container, "ports")...)
	}

	for _, port := range ports {
		name := values.StringAt(port, "name")
		if name == b.portName || len(ports) == 1 {
			return namedPort{number: references.ScalarText(port["containerPort"]), name: name}, true
		}
	}
	return namedPort{}, false
}

// portRemedy says which port to write into a route.
func (b backend) portRemedy(r *review, route *unstructured.Unstructured, containerPort namedPort) string {
	servicePorts := findServicePorts(r, serviceNames(r.Rendered.Objects, b.app), containerPort)
	switch {
	case !r.canShowNames() || len(servicePorts) == 0:
		return "send it to the port that is named " + b.portName
	case route.GetKind() == "Service" || route.GetKind() == "Route":
		return "set its targetPort to " + containerPort.number
	default:
		return "set the port of its backend to " + servicePorts[0].number
	}
}

// mayReachPort reports whether a route or an exposed Service leads to a container port. It also returns true if the
// route names no port, or uses a variable such as ${PORT}.
func mayReachPort(r *review, route *unstructured.Unstructured, services []string, containerPort namedPort) bool {
	var targets []string
	var validPorts []namedPort
	switch route.GetKind() {
	case "Service":
		for _, port := range values.MapsAt(route.Object, "spec", "ports") {
			targets = append(targets, targetPortOf(port))
		}
		validPorts = []namedPort{containerPort}
	case "Route":
		// OpenShift takes the number of the container's port, or the name of the Service's port.
		targets = []string{references.ScalarText(values.At(route.Object, "spec", "port", "targetPort"))}
		validPorts = append(findServicePorts(r, services, containerPort), containerPort)
	default:
		targets = findRoutedPorts(route, services)
		validPorts = findServicePorts(r, services, containerPort)
	}

	for _, target := range targets {
		isValid := slices.ContainsFunc(validPorts, func(port namedPort) bool { return port.matches(target) })
		if isValid || target == "" || values.Unknown(target) {
			return true
		}
	}
	return len(targets) == 0
}

// findServicePorts returns the ports of the named, rendered Services that forward to a container port.
func findServicePorts(r *review, services []string, containerPort namedPort) []namedPort {
	var ports []namedPort
	for _, obj := range r.Rendered.Objects {
		if obj.GetKind() != "Service" || !slices.Contains(services, obj.GetName()) {
			continue
		}

		for _, port := range values.MapsAt(obj.Object, "spec", "ports") {
			if containerPort.matches(targetPortOf(port)) {
				number := references.ScalarText(port["port"])
				ports = append(ports, namedPort{number: number, name: values.StringAt(port, "name")})
			}
		}
	}
	return ports
}

// targetPortOf returns the targetPort of a Service's port, which defaults to the port itself.
func targetPortOf(servicePort map[string]any) string {
	return cmp.Or(references.ScalarText(servicePort["targetPort"]), references.ScalarText(servicePort["port"]))
}

// findRoutedPorts returns the port numbers or names to which a route sends the traffic for the Services. Every kind
// of route has a field "port" next to the Service's "name" or "host".
func findRoutedPorts(route *unstructured.Unstructured, services []string) []string {
	var ports []string
	for _, ref := range values.All[map[string]any](route.Object["spec"], nil) {
		if !mentionsService(ref["name"], services) && !mentionsService(ref["host"], services) {
			continue
		}

		// An HTTPRoute has "port: 8181". An Ingress has "port: {number: 8181}" or "port: {name: http-workhorse}".
		scalar := references.ScalarText(ref["port"])
		number := references.ScalarText(values.At(ref["port"], "number"))
		name := values.StringAt(ref["port"], "name")
		ports = append(ports, cmp.Or(scalar, number, name))
	}
	return ports
}
