package gitlabchart

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// entrance is the port of a component's pods at which its clients must arrive.
type entrance struct {
	// protocol is its entry in AnnotationExternalRoutes, and portName the name of the container's port.
	protocol, app, portName string
	kinds                   []schema.GroupKind
	hosts                   []string
	field, problem          string
}

// portFaults warns if the hostname or SSH has routes, and each of them ends at a wrong port.
func portFaults(r *review) []finding.Fault {
	entrances := []entrance{
		{
			protocol: "http",
			app:      "webservice",
			portName: "http-workhorse",
			kinds:    httpRouteKinds(),
			hosts:    hostsOf(r.Settings),
			field:    r.Fields.Hostname,
			problem:  "the route to the hostname does not lead to Workhorse, so Git over HTTPS and uploads fail",
		},
		{
			protocol: "ssh",
			app:      "gitlab-shell",
			portName: "ssh",
			kinds:    tcpRouteKinds(),
			field:    r.Fields.Networking,
			problem:  "the route for SSH leads to a port on which gitlab-shell does not take SSH connections",
		},
	}
	var out []finding.Fault
	for _, e := range entrances {
		listening := listeningPort(r, e)
		if !needsRoute(r, e.protocol) || len(listening) == 0 {
			continue
		}

		services := servicesOf(r.Rendered.Objects, e.app)
		arrives := func(route *unstructured.Unstructured) bool { return mayArrive(r, route, services, listening) }
		if slices.ContainsFunc(renderedRoutesTo(r, services), arrives) {
			continue
		}

		own := ownRoutes(r, e.app, e.kinds, e.hosts)
		if len(own) > 0 && !slices.ContainsFunc(own, arrives) {
			remedy := remedyPort(r, e, own[0], listening)
			f := r.warn(finding.NoRoute, "port for "+e.protocol, values.Origin{Field: e.field}, e.problem, remedy)
			out = append(out, aboutRoute(e.protocol, f))
		}
	}

	return out
}

// listeningPort returns the number and the name of an entrance, or nothing if the pods do not declare it.
func listeningPort(r *review, e entrance) []string {
	containers := containersOf(r.Rendered.Objects, e.app)
	declared := make([]map[string]any, 0, len(containers))
	for _, container := range containers {
		declared = append(declared, values.MapsAt(container, "ports")...)
	}
	for _, port := range declared {
		if values.StringAt(port, "name") == e.portName || len(declared) == 1 {
			return []string{references.Text(port["containerPort"]), values.StringAt(port, "name")}
		}
	}
	return nil
}

// servicePortsTo returns the numbers and names of the ports of some rendered Services that forward to a port of the
// pods.
func servicePortsTo(r *review, services, listening []string) []string {
	var out []string
	for _, o := range r.Rendered.Objects {
		if o.GetKind() != "Service" || !slices.Contains(services, o.GetName()) {
			continue
		}
		for _, port := range values.MapsAt(o.Object, "spec", "ports") {
			if slices.Contains(listening, targetOf(port)) {
				out = append(out, references.Text(port["port"]), values.StringAt(port, "name"))
			}
		}
	}
	return out
}

func targetOf(servicePort map[string]any) string {
	return cmp.Or(references.Text(servicePort["targetPort"]), references.Text(servicePort["port"]))
}

// mayArrive reports whether a route or a load balancer leads to a port of the pods, or does not say where it leads.
func mayArrive(r *review, route *unstructured.Unstructured, services, listening []string) bool {
	var named []string
	right := listening
	switch route.GetKind() {
	case "Service":
		for _, port := range values.MapsAt(route.Object, "spec", "ports") {
			named = append(named, targetOf(port))
		}
	case "Route": // OpenShift takes the number of the pod's port, or the name of the Service's.
		named = []string{references.Text(values.At(route.Object, "spec", "port", "targetPort"))}
		right = slices.Concat(listening, servicePortsTo(r, services, listening))
	default:
		named = backendPorts(route, services)
		right = servicePortsTo(r, services, listening)
	}

	return len(named) == 0 || slices.ContainsFunc(named, func(port string) bool {
		return port == "" || values.Unknown(port) || slices.Contains(right, port)
	})
}

// backendPorts returns the port of each backend of a route that is one of the Services. All kinds put it beside the
// name or the host.
func backendPorts(route *unstructured.Unstructured, services []string) []string {
	var out []string
	for _, backend := range values.All[map[string]any](route.Object["spec"], nil) {
		if mentions(backend["name"], services) || mentions(backend["host"], services) {
			port := backend["port"]
			out = append(out, cmp.Or(references.Text(port), references.Text(values.At(port, "number")),
				values.StringAt(port, "name")))
		}
	}
	return out
}

func remedyPort(r *review, e entrance, route *unstructured.Unstructured, listening []string) string {
	ports := servicePortsTo(r, servicesOf(r.Rendered.Objects, e.app), listening)
	switch {
	case !r.showsNames() || len(ports) == 0:
		return "send it to the port that is named " + e.portName
	case route.GetKind() == "Service" || route.GetKind() == "Route":
		return "set its targetPort to " + listening[0]
	}
	return "set the port of its backend to " + ports[0]
}

// sshListenerFaults warns if SSH arrives only at listeners with another port than that of the clone addresses.
func sshListenerFaults(r *review) []finding.Fault {
	advertised := cmp.Or(references.Text(r.Settings.Value("global.shell.port")), "22")
	routes := renderedRoutesTo(r, servicesOf(r.Rendered.Objects, "gitlab-shell"))
	mayListen := func(route *unstructured.Unstructured) bool { return mayListenOn(r, route, advertised) }
	if values.Unknown(advertised) || r.routes().Forwarded || slices.ContainsFunc(routes, mayListen) {
		return nil
	}

	own := ownRoutes(r, "gitlab-shell", tcpRouteKinds(), nil)
	if len(routes)+len(own) == 0 || slices.ContainsFunc(own, mayListen) {
		return nil
	}

	origin, _ := r.chosen().At("global.shell.port", "global.gatewayApi.gatewayRef.name", "global.gatewayApi.enabled")
	f := r.warn(finding.NoRoute, "listener for ssh", origin,
		"the SSH clone addresses have another port than the Gateway's listener for SSH",
		"give global.shell.port and the listener the same port").
		WithFix(r.externalRouteFix("if a load balancer maps the port", finding.NoRoute, "ssh"))

	return []finding.Fault{aboutRoute("ssh", f)}
}

// mayListenOn is false only for a TCPRoute whose listeners are all known, and have other ports.
func mayListenOn(r *review, route *unstructured.Unstructured, port string) bool {
	var ports []string
	for _, ref := range values.MapsAt(route.Object, "spec", "parentRefs") {
		gateway := gatewayOf(r, parentOf(r, ref))
		// Traefik's listeners have the ports of its pods, which its Service maps to others.
		if gateway == nil || strings.Contains(values.StringAt(gateway.Object, "spec", "gatewayClassName"), "traefik") {
			return true
		}
		section := values.StringAt(ref, "sectionName")
		for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
			if listener["protocol"] == "TCP" && (section == "" || listener["name"] == section) {
				ports = append(ports, references.Text(listener["port"]))
			}
		}
	}

	return len(ports) == 0 || slices.Contains(ports, port) || values.Unknown(strings.Join(ports, " "))
}
