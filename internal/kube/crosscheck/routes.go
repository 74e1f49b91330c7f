package crosscheck

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const gatewayAPIGroup = "gateway.networking.k8s.io"

// checkParentRefs reports each parentRef of a Gateway API route for which no listener of the Gateway accepts the
// route. The API server stores such a route, but it gets no traffic from that Gateway.
func (c *Cluster) checkParentRefs(route *node) []Problem {
	if route.id.Group != gatewayAPIGroup {
		return nil
	}

	var problems []Problem
	for _, need := range route.needs {
		isGateway := need.Group == gatewayAPIGroup && need.Kind == "Gateway"
		if isGateway && len(problems) < maxProblems {
			problems = append(problems, c.checkParentRef(route, need)...)
		}
	}
	return problems
}

func (c *Cluster) checkParentRef(route *node, need references.Need) []Problem {
	// The path of the reference ends in the name field of the parentRef.
	parentRef := listItem{path: need.Path[:len(need.Path)-1]}
	parentRef.fields, _ = route.valueAt(parentRef.path...).(map[string]any)

	// If several manifests declare the Gateway, a listener in any of them is enough.
	gateways := c.findManifests(need.ID)
	var listeners []listItem //nolint:prealloc // A Gateway may have any number of listeners.
	for _, gateway := range gateways {
		listeners = append(listeners, gateway.itemsAt("spec", "listeners")...)
	}
	if len(listeners) == 0 || values.AnyString(parentRef.fields, hasPlaceholder) {
		return nil
	}

	problem, refused := c.checkAttachment(route, parentRef, gateways[0], listeners)
	if !refused {
		return nil
	}

	problem.Code = finding.RouteNotAccepted
	problem.Subject = need.String() + " " + parentRef.textAt("sectionName")
	problem.Other = gateways[0].Unstructured
	problem.Rule += ", so the route is not attached"
	return []Problem{problem}
}

// checkAttachment reports why no listener of a Gateway accepts a route.
// Like a Gateway controller, it filters the listeners by name, port, namespace, kind and hostname.
func (c *Cluster) checkAttachment(
	route *node, parentRef listItem, gateway *node, listeners []listItem,
) (problem Problem, refused bool) {
	byName := listenersWith(listeners, "name", parentRef.textAt("sectionName"))
	if len(byName) == 0 {
		return noSuchListener(gateway, parentRef, "sectionName", "listener", fieldValues(listeners, "name")), true
	}

	byPort := listenersWith(byName, "port", parentRef.textAt("port"))
	if len(byPort) == 0 {
		return noSuchListener(gateway, parentRef, "port", "port", fieldValues(byName, "port")), true
	}

	namespace := route.id.Namespace
	byNamespace := filterListeners(byPort, func(listener listItem) bool {
		return c.allowsNamespace(listener, gateway.id.Namespace, namespace)
	})
	if len(byNamespace) == 0 {
		return Problem{
			Path:   parentRef.pathTo("name"),
			Rule:   fmt.Sprintf("names %s, whose listeners take no routes from namespace %q", gateway, namespace),
			Remedy: "allow the namespace in allowedRoutes of a listener",
		}, true
	}

	byKind := filterListeners(byNamespace, func(listener listItem) bool { return allowsKind(listener, route.id.Kind) })
	if len(byKind) == 0 {
		return Problem{
			Path:   parentRef.pathTo("name"),
			Rule:   fmt.Sprintf("names %s, whose listeners take no %s", gateway, route.id.Kind),
			Remedy: "add a listener with a protocol for it",
			Fixes:  []finding.Fix{{Do: "list the kind in allowedRoutes"}},
		}, true
	}

	byHostname := filterListeners(byKind, func(listener listItem) bool { return sharesHostname(listener, route) })
	if len(byHostname) == 0 {
		return Problem{
			Path:   values.Path{"spec", "hostnames", "0"},
			Rule:   fmt.Sprintf("does not match the hostname of any listener that the route uses at %s", gateway),
			Remedy: "use a name that matches " + quoteNames(fieldValues(byKind, "hostname")...),
		}, true
	}

	return Problem{}, false
}

// listenersWith returns the listeners whose field has the wanted value, or a placeholder such as ${PORT}.
// An empty value selects all listeners.
func listenersWith(listeners []listItem, field, wanted string) []listItem {
	return filterListeners(listeners, func(listener listItem) bool {
		value := listener.textAt(field)
		return wanted == "" || value == wanted || hasPlaceholder(value)
	})
}

// noSuchListener describes a field of a parentRef whose value is not among the available values.
func noSuchListener(gateway *node, parentRef listItem, field, noun string, available []string) Problem {
	wanted := parentRef.textAt(field)
	remedy, suggestion := suggestName(wanted, available, "")
	return Problem{
		Path:       parentRef.pathTo(field),
		Rule:       fmt.Sprintf("names %s %s, which %s does not have", noun, quoteNames(wanted), gateway),
		Remedy:     remedy,
		Suggestion: suggestion,
	}
}

func filterListeners(listeners []listItem, keep func(listItem) bool) []listItem {
	var kept []listItem
	for _, listener := range listeners {
		if keep(listener) {
			kept = append(kept, listener)
		}
	}
	return kept
}

func fieldValues(listeners []listItem, field string) []string {
	texts := make([]string, len(listeners))
	for i, listener := range listeners {
		texts[i] = listener.textAt(field)
	}
	return texts
}

// allowsNamespace evaluates allowedRoutes.namespaces of a listener. It returns true when in doubt.
func (c *Cluster) allowsNamespace(listener listItem, gatewayNamespace, routeNamespace string) bool {
	switch listener.textAt("allowedRoutes", "namespaces", "from") {
	case "", "Same":
		return gatewayNamespace == routeNamespace
	case "Selector":
		sel, known := parseLabelSelector(listener.fields, "allowedRoutes", "namespaces", "selector")
		return !known || c.maySelectNamespace(sel, routeNamespace)
	}
	return true
}

func (c *Cluster) maySelectNamespace(sel selector, name string) bool {
	// Kubernetes sets this label on every Namespace.
	const nameLabel = "kubernetes.io/metadata.name"

	manifests := c.findManifests(references.NamespaceID(name))
	if len(manifests) == 0 {
		// Without a manifest, the other labels are unknown.
		selectedName := sel.labels[nameLabel]
		return selectedName == "" || selectedName == name
	}

	return slices.ContainsFunc(manifests, func(namespace *node) bool {
		labels := maps.Clone(namespace.labels)
		labels[nameLabel] = name
		return sel.matches(labels)
	})
}

// allowsKind reports whether a listener accepts a kind of route. Without allowedRoutes.kinds, its protocol decides.
func allowsKind(listener listItem, kind string) bool {
	allowedKinds := values.MapsAt(listener.fields, "allowedRoutes", "kinds")
	if len(allowedKinds) > 0 {
		return slices.ContainsFunc(allowedKinds, func(allowed map[string]any) bool { return allowed["kind"] == kind })
	}

	switch listener.textAt("protocol") {
	case "HTTP", "HTTPS":
		return kind == "HTTPRoute" || kind == "GRPCRoute"
	case "TLS":
		return kind == "TLSRoute" || kind == "TCPRoute"
	case "TCP":
		return kind == "TCPRoute"
	case "UDP":
		return kind == "UDPRoute"
	}
	return true
}

// sharesHostname reports whether a listener and a route have a hostname in common. Leaving it unset matches all.
func sharesHostname(listener listItem, route *node) bool {
	listenerHost := listener.textAt("hostname")
	routeHosts, _ := route.valueAt("spec", "hostnames").([]any)
	if listenerHost == "" || len(routeHosts) == 0 {
		return true
	}

	return slices.ContainsFunc(routeHosts, func(value any) bool {
		routeHost := references.ScalarText(value)
		return coversHostname(listenerHost, routeHost) || coversHostname(routeHost, listenerHost)
	})
}

// coversHostname reports whether a pattern may include a hostname: "*.a.org" covers "b.a.org", but not "a.org".
func coversHostname(pattern, hostname string) bool {
	suffix, isWildcard := strings.CutPrefix(pattern, "*")
	if pattern == hostname || hasPlaceholder(suffix) {
		return true
	}
	return isWildcard && strings.HasSuffix(hostname, suffix)
}
