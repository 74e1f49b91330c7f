package startup

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// address is one that GitLab gives to its users.
type address struct {
	// title names it in a failure, own is its entry among Release.OwnRoutes, and component is a part of the name of its Service.
	title, own, component string
	host                  string
	// grpc says that its clients need HTTP/2.
	grpc bool
}

// checkFromOutside follows each address of gitlab.yml as a client would, to the component that the release runs for it.
func (n *namespace) checkFromOutside(c *container, settings any) {
	https := at(settings, "gitlab", "https") != false
	addresses := []address{{"GitLab", "http", "webservice", text(at(settings, "gitlab", "host")), false}}
	if at(settings, "registry", "enabled") == true && n.runs("registry") {
		addresses = append(addresses, address{"the registry", "registry", "registry", text(at(settings, "registry", "host")), false})
	}
	if kas, err := url.Parse(text(at(settings, "gitlab_kas", "external_url"))); err == nil && at(settings, "gitlab_kas", "enabled") == true && n.runs("kas") {
		addresses = append(addresses, address{"KAS", "kas", "kas", kas.Hostname(), kas.Scheme == "grpcs"})
	}
	if host := text(at(settings, "pages", "host")); host != "" && at(settings, "pages", "enabled") == true && n.runs("gitlab-pages") {
		if at(settings, "pages", "namespace_in_path") != true {
			host = "group." + host
		}
		addresses = append(addresses, address{"Pages", "pages", "gitlab-pages", host, false})
	}
	for _, a := range addresses {
		if a.host == "" || slices.Contains(n.OwnRoutes, "http") || slices.Contains(n.OwnRoutes, a.own) {
			continue
		}
		if kind := n.follow(a, https); kind != "" {
			n.fail(kind, "to "+a.title, c.pod)
		}
	}
	if n.runs("gitlab-shell") && !slices.Contains(n.OwnRoutes, "ssh") && !n.reachesShell() {
		n.fail("route", "to SSH", c.pod)
	}
}

// all returns the objects of a kind, the user's included.
func (n *namespace) all(kind string) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Concat(n.Objects, n.Created), func(o *unstructured.Unstructured) bool { return o.GetKind() != kind })
}

func (n *namespace) one(kind, name string) *unstructured.Unstructured {
	for _, o := range n.all(kind) {
		if o.GetName() == name {
			return o
		}
	}
	return nil
}

// follow returns what is missing on the best way to an address: "route", "certificate", "policy", "time" or nothing.
func (n *namespace) follow(a address, https bool) string {
	if n.hasLoadBalancer(a.component) {
		return ""
	}
	var ways []string
	for _, ingress := range n.all("Ingress") {
		ways = append(ways, n.throughIngress(ingress, a, https))
	}
	for _, route := range n.all("HTTPRoute") {
		hosts := list(at(route.Object, "spec", "hostnames"))
		if n.leadsTo(at(route.Object, "spec", "rules"), a.component) && slices.ContainsFunc(hosts, func(host any) bool { return covers(text(host), a.host) }) {
			for _, parent := range list(at(route.Object, "spec", "parentRefs")) {
				missing := n.throughGateway(parent, a, https)
				if missing == "" && a.component == "webservice" && endsTransfers(route) {
					missing = "time"
				}
				ways = append(ways, missing)
			}
		}
	}
	for _, missing := range []string{"", "time", "policy", "certificate"} {
		if slices.Contains(ways, missing) {
			return missing
		}
	}
	return "route"
}

func (n *namespace) throughIngress(ingress *unstructured.Unstructured, a address, https bool) string {
	serves := slices.ContainsFunc(list(at(ingress.Object, "spec", "rules")), func(rule any) bool {
		return covers(text(at(rule, "host")), a.host) && n.leadsTo(rule, a.component)
	})
	if !serves || !n.hasClass("IngressClass", text(at(ingress.Object, "spec", "ingressClassName"))) {
		return "route"
	}
	for _, tls := range list(at(ingress.Object, "spec", "tls")) {
		for _, host := range list(at(tls, "hosts")) {
			if covers(text(host), a.host) && n.isTrusted(ingress, text(at(tls, "secretName")), text(host)) {
				return ""
			}
		}
	}
	if https {
		return "certificate"
	}
	return ""
}

func (n *namespace) throughGateway(parent any, a address, https bool) string {
	gateway, listeners := n.listenersOf(parent)
	if gateway == nil {
		if n.named(text(at(parent, "name"))) {
			return "" // The user's, of which the test says nothing more.
		}
		return "route"
	}
	for _, listener := range listeners {
		host, protocol := text(at(listener, "hostname")), text(at(listener, "protocol"))
		if host != "" && !covers(host, a.host) || protocol != "HTTPS" && (https || protocol != "HTTP") {
			continue
		}
		trusted := slices.ContainsFunc(list(at(listener, "tls", "certificateRefs")), func(ref any) bool {
			return slices.Contains(n.Created, gateway) || n.isTrusted(gateway, text(at(ref, "name")), a.wildcardOr(host))
		})
		switch {
		case protocol == "HTTPS" && !trusted:
			return "certificate"
		case n.envoyBreaks(gateway, listener, a):
			return "policy"
		}
		return ""
	}
	return "route"
}

// wildcardOr returns the name that a certificate must have: only Pages needs a wildcard.
func (a address) wildcardOr(host string) string {
	if a.own == "pages" {
		return host
	}
	return a.host
}

// listenersOf returns the Gateway that a route names, or nil, and the listeners that it may attach to. A Gateway without a class has none.
func (n *namespace) listenersOf(parent any) (*unstructured.Unstructured, []any) {
	gateway := n.one("Gateway", text(at(parent, "name")))
	if gateway == nil {
		return nil, nil
	}
	if class := text(at(gateway.Object, "spec", "gatewayClassName")); !n.hasClass("GatewayClass", class) && n.one("GatewayClass", class) == nil {
		return gateway, nil
	}
	return gateway, slices.DeleteFunc(slices.Clone(list(at(gateway.Object, "spec", "listeners"))), func(listener any) bool {
		name := text(at(listener, "name"))
		return cmp.Or(text(at(parent, "sectionName")), name) != name
	})
}

// isTrusted reports whether the user has named a certificate, or cert-manager gets it. The chart's own issuers answer HTTP-01 challenges,
// which prove no wildcard.
func (n *namespace) isTrusted(by *unstructured.Unstructured, secret, host string) bool {
	// cert-manager makes one Certificate for a Secret, with the hosts of the first Ingress that asks.
	for _, first := range n.all("Ingress") {
		tls := encoded(at(first.Object, "spec", "tls"))
		if by.GetKind() == "Ingress" && issuerOf(first) != "" && strings.Contains(tls, `"secretName":"`+secret+`"`) {
			if !strings.Contains(tls, `"`+host+`"`) {
				return false
			}
			break
		}
	}
	issuer := issuerOf(by)
	return n.named(secret) || n.named(issuer) || issuer != "" && !strings.HasPrefix(host, "*")
}

func issuerOf(o *unstructured.Unstructured) string {
	annotations := at(o.Object, "metadata", "annotations")
	return cmp.Or(text(at(annotations, "cert-manager.io/issuer")), text(at(annotations, "cert-manager.io/cluster-issuer")))
}

func (n *namespace) reachesShell() bool {
	for _, route := range n.all("TCPRoute") {
		for _, parent := range list(at(route.Object, "spec", "parentRefs")) {
			gateway, listeners := n.listenersOf(parent)
			attached := gateway == nil && n.named(text(at(parent, "name"))) ||
				slices.ContainsFunc(listeners, func(listener any) bool { return at(listener, "protocol") == "TCP" })
			if attached && n.leadsTo(at(route.Object, "spec", "rules"), "gitlab-shell") {
				return true
			}
		}
	}
	return n.hasLoadBalancer("gitlab-shell")
}

func covers(pattern, host string) bool {
	suffix, wildcard := strings.CutPrefix(pattern, "*")
	return pattern == host || wildcard && strings.HasSuffix(host, suffix)
}

func list(value any) []any {
	items, _ := value.([]any)
	return items
}
