package notices

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// endpoint is a hostname for which an Ingress or a listener terminates TLS.
type endpoint struct {
	// owner is the Ingress or the Gateway.
	owner *unstructured.Unstructured
	// hostname is empty if the endpoint serves every name.
	hostname string
	// secretNames lists the Secrets among which the server chooses a certificate.
	secretNames []string
}

func ingressEndpoints(ingress *unstructured.Unstructured) []endpoint {
	class := values.StringAt(ingress.Object, "spec", "ingressClassName")
	if cmp.Or(class, ingress.GetAnnotations()[annotationIngressClass]) == "istio" {
		return nil // Istio reads the Secret from the namespace of its own gateway.
	}

	var endpoints []endpoint
	for _, entry := range values.MapsAt(ingress.Object, "spec", "tls") {
		secretName := values.StringAt(entry, "secretName")
		if secretName == "" || strings.Contains(secretName, "/") {
			continue // Contour takes NAMESPACE/NAME for a Secret that another namespace delegates.
		}
		for _, tlsHost := range hostnamesAt(entry, "hosts") {
			for _, hostname := range servedHostnames(ingress, tlsHost) {
				endpoints = append(endpoints, endpoint{ingress, hostname, []string{secretName}})
			}
		}
	}
	return endpoints
}

// servedHostnames returns the names that an Ingress serves under one of its TLS hosts. For example, Pages lists
// pages.example.net beside its wildcard, but has a rule only for the wildcard.
func servedHostnames(ingress *unstructured.Unstructured, tlsHost string) []string {
	_, hasDefaultBackend, _ := unstructured.NestedMap(ingress.Object, "spec", "defaultBackend")
	if tlsHost == "" || hasDefaultBackend {
		return []string{tlsHost}
	}

	var hostnames []string
	for _, rule := range values.MapsAt(ingress.Object, "spec", "rules") {
		switch ruleHost := values.StringAt(rule, "host"); {
		case ingressHostCovers(ruleHost, tlsHost):
			return []string{tlsHost}
		case ingressHostCovers(tlsHost, ruleHost):
			hostnames = append(hostnames, ruleHost)
		}
	}
	return hostnames
}

// ingressHostCovers is covers for the hosts of an Ingress, whose wildcard stands for exactly one label.
func ingressHostCovers(pattern, hostname string) bool {
	_, domain, _ := strings.Cut(hostname, ".")
	return pattern == "" || pattern == hostname || pattern == "*."+domain
}

// listenerEndpoints returns the endpoints through which the Gateways of the release's namespace serve a route.
func (in Input) listenerEndpoints(route *unstructured.Unstructured) (endpoints []endpoint, failedReads []notice) {
	if route.GetKind() != "HTTPRoute" && route.GetKind() != "GRPCRoute" {
		return nil, nil
	}

	for _, parent := range parentRefsOf(route) {
		if !in.isOwnGateway(parent) {
			continue
		}

		gateway, err := in.getGateway(parent)
		if err != nil {
			failedReads = append(failedReads, afterFailedRead(err)...)
			continue
		}

		for _, hostname := range hostnamesAt(route.Object, "spec", "hostnames") {
			listener := chooseListener(gateway, parent, "HTTPS", hostname)
			if secretNames := listenerSecrets(gateway, listener); len(secretNames) > 0 {
				served := narrower(hostname, values.StringAt(listener, "hostname"))
				endpoints = append(endpoints, endpoint{gateway, served, secretNames})
			}
		}
	}
	return endpoints, failedReads
}

// chooseListener returns the listener that serves a hostname of a route with a protocol, or nil. As in the Gateway
// API, the listener with the most specific hostname wins.
func chooseListener(gateway *unstructured.Unstructured, parent parentRef, protocol, hostname string) map[string]any {
	var chosen map[string]any
	for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
		isNamed := parent.sectionName == "" || parent.sectionName == listener["name"]
		hasPort := parent.port == 0 || parent.port == listener["port"]
		pattern := values.StringAt(listener, "hostname")
		overlaps := covers(pattern, hostname) || covers(hostname, pattern)
		if listener["protocol"] != protocol || !isNamed || !hasPort || !overlaps {
			continue
		}

		if chosen == nil || covers(values.StringAt(chosen, "hostname"), pattern) {
			chosen = listener
		}
	}
	return chosen
}

// listenerSecrets names the Secrets of a listener. It returns nil if any certificate is kept elsewhere.
func listenerSecrets(gateway *unstructured.Unstructured, listener map[string]any) []string {
	var names []string
	for _, ref := range values.MapsAt(listener, "tls", "certificateRefs") {
		isSecret := slices.Contains([]string{"", "Secret"}, values.StringAt(ref, "kind"))
		isLocal := slices.Contains([]string{"", gateway.GetNamespace()}, values.StringAt(ref, "namespace"))
		if !isSecret || !isLocal {
			return nil
		}
		names = append(names, values.StringAt(ref, "name"))
	}
	return names
}

// covers reports whether a hostname of the Gateway API, which may be empty or a wildcard, includes another one.
func covers(pattern, hostname string) bool {
	suffix, isWildcard := strings.CutPrefix(pattern, "*")
	return pattern == "" || pattern == hostname || isWildcard && strings.HasSuffix(hostname, suffix)
}

func narrower(a, b string) string {
	if covers(a, b) {
		return b
	}
	return a
}

// hostnamesAt returns a list of hostnames. An empty list becomes one empty hostname, which stands for all.
func hostnamesAt(tree map[string]any, path ...string) []string {
	hostnames, _, _ := unstructured.NestedStringSlice(tree, path...) // The API server has checked the type.
	if len(hostnames) == 0 {
		return []string{""}
	}
	return hostnames
}
