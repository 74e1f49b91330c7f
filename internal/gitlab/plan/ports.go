package plan

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	kuberefs "github.com/portcullis-operator/portcullis/internal/kube/references"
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
func (p *Plan) portFaults(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	entrances := []entrance{
		{
			protocol: "http", app: "webservice", portName: "http-workhorse", kinds: httpRouteKinds(), hosts: hostsOf(p.Effective),
			field: "spec.hostname", problem: "the route to the hostname does not lead to Workhorse, so Git over HTTPS and uploads fail",
		},
		{
			protocol: "ssh", app: "gitlab-shell", portName: "ssh", kinds: tcpRouteKinds(),
			field: "spec.networking", problem: "the route for SSH leads to a port on which gitlab-shell does not take SSH connections",
		},
	}
	var out []finding.Fault
	for _, e := range entrances {
		listening := p.listeningPort(e)
		if !p.needsRoute(e.protocol) || len(listening) == 0 {
			continue
		}
		services := servicesOf(p.Rendered.Objects, e.app)
		arrives := func(route *unstructured.Unstructured) bool { return p.mayArrive(route, services, listening) }
		if slices.ContainsFunc(p.renderedRoutesTo(services, chosen), arrives) {
			continue
		}
		own := p.ownRoutes(ctx, facts, e.app, e.kinds, e.hosts)
		if len(own) > 0 && !slices.ContainsFunc(own, arrives) {
			out = append(out, p.gap(finding.NoRoute, "port for "+e.protocol, values.Origin{Field: e.field}, e.problem, p.remedyPort(e, own[0], listening)))
		}
	}
	return out
}

// listeningPort returns the number and the name of an entrance, or nothing if the pods do not declare it.
func (p *Plan) listeningPort(e entrance) []string {
	containers := containersOf(p.Rendered.Objects, e.app)
	declared := make([]map[string]any, 0, len(containers))
	for _, container := range containers {
		declared = append(declared, values.MapsAt(container, "ports")...)
	}
	for _, port := range declared {
		if values.StringAt(port, "name") == e.portName || len(declared) == 1 {
			return []string{kuberefs.Text(port["containerPort"]), values.StringAt(port, "name")}
		}
	}
	return nil
}

// servicePortsTo returns the numbers and names of the ports of some rendered Services that forward to a port of the pods.
func (p *Plan) servicePortsTo(services, listening []string) []string {
	var out []string
	for _, o := range p.Rendered.Objects {
		if o.GetKind() != "Service" || !slices.Contains(services, o.GetName()) {
			continue
		}
		for _, port := range values.MapsAt(o.Object, "spec", "ports") {
			if slices.Contains(listening, targetOf(port)) {
				out = append(out, kuberefs.Text(port["port"]), values.StringAt(port, "name"))
			}
		}
	}
	return out
}

func targetOf(servicePort map[string]any) string {
	return cmp.Or(kuberefs.Text(servicePort["targetPort"]), kuberefs.Text(servicePort["port"]))
}

// mayArrive reports whether a route or a load balancer leads to a port of the pods, or does not say where it leads.
func (p *Plan) mayArrive(route *unstructured.Unstructured, services, listening []string) bool {
	var named []string
	right := listening
	switch route.GetKind() {
	case "Service":
		for _, port := range values.MapsAt(route.Object, "spec", "ports") {
			named = append(named, targetOf(port))
		}
	case "Route": // OpenShift takes the number of the pod's port, or the name of the Service's.
		named = []string{kuberefs.Text(values.At(route.Object, "spec", "port", "targetPort"))}
		right = slices.Concat(listening, p.servicePortsTo(services, listening))
	default:
		named = backendPorts(route, services)
		right = p.servicePortsTo(services, listening)
	}
	return len(named) == 0 || slices.ContainsFunc(named, func(port string) bool {
		return port == "" || values.Unknown(port) || slices.Contains(right, port)
	})
}

// backendPorts returns the port of each backend of a route that is one of the Services. All kinds put it beside the name or the host.
func backendPorts(route *unstructured.Unstructured, services []string) []string {
	var out []string
	for _, backend := range values.All[map[string]any](route.Object["spec"], nil) {
		if mentions(backend["name"], services) || mentions(backend["host"], services) {
			port := backend["port"]
			out = append(out, cmp.Or(kuberefs.Text(port), kuberefs.Text(values.At(port, "number")), values.StringAt(port, "name")))
		}
	}
	return out
}

func (p *Plan) remedyPort(e entrance, route *unstructured.Unstructured, listening []string) string {
	ports := p.servicePortsTo(servicesOf(p.Rendered.Objects, e.app), listening)
	switch {
	case !p.showsNames() || len(ports) == 0:
		return "send it to the port that is named " + e.portName
	case route.GetKind() == "Service" || route.GetKind() == "Route":
		return "set its targetPort to " + listening[0]
	}
	return "set the port of its backend to " + ports[0]
}
