package startup

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A client can miss these things on its way to an address. They become the Kind of a Failure.
const (
	missingNothing     = ""
	missingTime        = "time" // The route ends long transfers.
	missingPolicy      = "policy"
	missingCertificate = "certificate"
	missingRoute       = "route"
)

// address is a host that GitLab gives to its users.
type address struct {
	title     string // Its name in a failure.
	ownRoute  string // Its entry in Release.OwnRoutes.
	component string // A part of the name of the Deployment that serves it.
	host      string
	grpc      bool // Its clients need HTTP/2.
}

// checkFromOutside follows each address of gitlab.yml to its component, as a client outside the cluster would.
func (n *namespace) checkFromOutside(c *container, settings any) {
	https := valueAt(settings, "gitlab", "https") != false
	for _, target := range n.publicAddresses(settings) {
		if target.host == "" || slices.Contains(n.OwnRoutes, "http") || slices.Contains(n.OwnRoutes, target.ownRoute) {
			continue
		}
		if kind := n.missingOnBestRoute(target, https); kind != missingNothing {
			n.fail(kind, "to "+target.title, c.pod)
		}
	}

	if n.hasDeployment("gitlab-shell") && !slices.Contains(n.OwnRoutes, "ssh") && !n.reachesShell() {
		n.fail("route", "to SSH", c.pod)
	}
}

// checkOpenBaoCertificate requires a certificate for each host of OpenBao's Ingress. That Ingress serves clients even
// if gitlab.yml has no address for OpenBao.
func (n *namespace) checkOpenBaoCertificate() {
	ingress := n.findRendered("Ingress", "gitlab-openbao")
	if ingress == nil {
		return
	}

	for _, tls := range listAt(ingress.Object, "spec", "tls") {
		for _, host := range listAt(tls, "hosts") {
			if !n.isTrusted(ingress, textAt(tls, "secretName"), asString(host)) {
				n.fail(missingCertificate, "to OpenBao", ingress.GetName())
			}
		}
	}
}

// publicAddresses returns the addresses in gitlab.yml of the components that the release runs.
func (n *namespace) publicAddresses(settings any) []address {
	addresses := []address{{
		title:     "GitLab",
		ownRoute:  "http",
		component: "webservice",
		host:      textAt(settings, "gitlab", "host"),
	}}

	if valueAt(settings, "registry", "enabled") == true && n.hasDeployment("registry") {
		addresses = append(addresses, address{
			title:     "the registry",
			ownRoute:  "registry",
			component: "registry",
			host:      textAt(settings, "registry", "host"),
		})
	}

	kas, err := url.Parse(textAt(settings, "gitlab_kas", "external_url"))
	if err == nil && valueAt(settings, "gitlab_kas", "enabled") == true && n.hasDeployment("kas") {
		addresses = append(addresses, address{
			title:     "KAS",
			ownRoute:  "kas",
			component: "kas",
			host:      kas.Hostname(),
			grpc:      kas.Scheme == "grpcs",
		})
	}

	host := textAt(settings, "pages", "host")
	if host != "" && valueAt(settings, "pages", "enabled") == true && n.hasDeployment("gitlab-pages") {
		if valueAt(settings, "pages", "namespace_in_path") != true {
			host = "group." + host
		}
		addresses = append(addresses, address{
			title:     "Pages",
			ownRoute:  "pages",
			component: "gitlab-pages",
			host:      host,
		})
	}
	return addresses
}

// missingOnBestRoute tries each load balancer, Ingress and HTTPRoute, and returns what the best of them misses.
func (n *namespace) missingOnBestRoute(target address, https bool) string {
	if n.hasLoadBalancer(target.component) {
		return missingNothing
	}

	var results []string
	for _, ingress := range n.allOfKind("Ingress") {
		results = append(results, n.throughIngress(ingress, target, https))
	}
	for _, route := range n.allOfKind("HTTPRoute") {
		results = append(results, n.throughHTTPRoute(route, target, https)...)
	}

	for _, missing := range []string{missingNothing, missingTime, missingPolicy, missingCertificate} {
		if slices.Contains(results, missing) {
			return missing
		}
	}
	return missingRoute
}

// throughIngress returns what a client misses that goes through an Ingress.
func (n *namespace) throughIngress(ingress *unstructured.Unstructured, target address, https bool) string {
	serves := slices.ContainsFunc(listAt(ingress.Object, "spec", "rules"), func(rule any) bool {
		return matchesHost(textAt(rule, "host"), target.host) && n.leadsTo(rule, target.component)
	})
	if !serves || !n.hasClass("IngressClass", textAt(ingress.Object, "spec", "ingressClassName")) {
		return missingRoute
	}

	for _, tls := range listAt(ingress.Object, "spec", "tls") {
		for _, host := range listAt(tls, "hosts") {
			secret := textAt(tls, "secretName")
			if matchesHost(asString(host), target.host) && n.isTrusted(ingress, secret, asString(host)) {
				return missingNothing
			}
		}
	}
	if https {
		return missingCertificate
	}
	return missingNothing
}

// throughHTTPRoute returns what a client misses at each Gateway of a route, or nil if the route leads elsewhere.
func (n *namespace) throughHTTPRoute(route *unstructured.Unstructured, target address, https bool) []string {
	hosts := listAt(route.Object, "spec", "hostnames")
	hasHost := slices.ContainsFunc(hosts, func(host any) bool { return matchesHost(asString(host), target.host) })
	if !hasHost || !n.leadsTo(valueAt(route.Object, "spec", "rules"), target.component) {
		return nil
	}

	var results []string
	for _, parent := range listAt(route.Object, "spec", "parentRefs") {
		missing := n.throughGateway(parent, target, https)
		if missing == missingNothing && target.component == "webservice" && endsTransfers(route) {
			missing = missingTime
		}
		results = append(results, missing)
	}
	return results
}

// throughGateway returns what a client misses at the Gateway that a parentRef names.
func (n *namespace) throughGateway(parent any, target address, https bool) string {
	gateway, listeners := n.listenersOf(parent)
	if gateway == nil {
		if n.userNamed(textAt(parent, "name")) {
			return missingNothing // A Gateway that the user names and the test does not describe works.
		}
		return missingRoute
	}

	for _, listener := range listeners {
		host, protocol := textAt(listener, "hostname"), textAt(listener, "protocol")
		servesHost := host == "" || matchesHost(host, target.host)
		servesProtocol := protocol == "HTTPS" || (protocol == "HTTP" && !https)
		if !servesHost || !servesProtocol {
			continue
		}

		trusted := slices.ContainsFunc(listAt(listener, "tls", "certificateRefs"), func(ref any) bool {
			isUsersGateway := slices.Contains(n.Created, gateway)
			return isUsersGateway || n.isTrusted(gateway, textAt(ref, "name"), target.certificateHost(host))
		})
		switch {
		case protocol == "HTTPS" && !trusted:
			return missingCertificate
		case n.envoyBreaks(gateway, listener, target):
			return missingPolicy
		}
		return missingNothing
	}
	return missingRoute
}

// certificateHost returns the name that a certificate must have: only Pages needs the listener's wildcard.
func (target address) certificateHost(host string) string {
	if target.ownRoute == "pages" {
		return host
	}
	return target.host
}

// listenersOf returns the Gateway that a parentRef names, or nil, and the listeners that the route may attach to.
// A Gateway whose class does not exist has none.
func (n *namespace) listenersOf(parent any) (*unstructured.Unstructured, []any) {
	gateway := n.findAny("Gateway", textAt(parent, "name"))
	if gateway == nil {
		return nil, nil
	}

	class := textAt(gateway.Object, "spec", "gatewayClassName")
	if !n.hasClass("GatewayClass", class) && n.findAny("GatewayClass", class) == nil {
		return gateway, nil
	}

	listeners := slices.Clone(listAt(gateway.Object, "spec", "listeners"))
	section := textAt(parent, "sectionName")
	return gateway, slices.DeleteFunc(listeners, func(listener any) bool {
		return section != "" && section != textAt(listener, "name")
	})
}

// isTrusted reports whether the user provides the certificate of an Ingress or Gateway, or cert-manager issues it.
func (n *namespace) isTrusted(owner *unstructured.Unstructured, secret, host string) bool {
	// cert-manager makes one Certificate for a Secret, with the hosts of the first Ingress that asks.
	for _, first := range n.allOfKind("Ingress") {
		tls := toJSON(valueAt(first.Object, "spec", "tls"))
		if owner.GetKind() == "Ingress" && issuerOf(first) != "" && strings.Contains(tls, `"secretName":"`+secret+`"`) {
			if !strings.Contains(tls, `"`+host+`"`) {
				return false
			}
			break
		}
	}

	issuer := issuerOf(owner)
	if n.userNamed(secret) || n.userNamed(issuer) {
		return true
	}
	// The chart's own issuers answer HTTP-01 challenges, which prove no wildcard.
	return issuer != "" && !strings.HasPrefix(host, "*")
}

// issuerOf returns the issuer that an object asks cert-manager for, or "".
func issuerOf(obj *unstructured.Unstructured) string {
	annotations := valueAt(obj.Object, "metadata", "annotations")
	return cmp.Or(textAt(annotations, "cert-manager.io/issuer"), textAt(annotations, "cert-manager.io/cluster-issuer"))
}

// reachesShell reports whether a TCPRoute or a load balancer leads to GitLab Shell.
func (n *namespace) reachesShell() bool {
	for _, route := range n.allOfKind("TCPRoute") {
		for _, parent := range listAt(route.Object, "spec", "parentRefs") {
			gateway, listeners := n.listenersOf(parent)
			isUsersGateway := gateway == nil && n.userNamed(textAt(parent, "name"))
			hasTCP := slices.ContainsFunc(listeners, func(listener any) bool {
				return valueAt(listener, "protocol") == "TCP"
			})
			attached := isUsersGateway || hasTCP
			if attached && n.leadsTo(valueAt(route.Object, "spec", "rules"), "gitlab-shell") {
				return true
			}
		}
	}
	return n.hasLoadBalancer("gitlab-shell")
}

// matchesHost reports whether a hostname, or a wildcard such as *.example.com, covers a host.
func matchesHost(pattern, host string) bool {
	suffix, wildcard := strings.CutPrefix(pattern, "*")
	return pattern == host || wildcard && strings.HasSuffix(host, suffix)
}
