package gitlabchart

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// defaultSSHPort is the port in GitLab's SSH clone addresses unless global.shell.port is set.
const defaultSSHPort = "22"

// checkSSHRoute warns if the SSH clone addresses that GitLab shows would not work. They need a route to gitlab-shell,
// GitLab's SSH server, that listens on the port in those addresses.
func checkSSHRoute(r *review) []finding.Fault {
	routes := r.routes()
	if !needsRoute(r, routeSSH) || !routes.Shell || r.hasUnknownSwitch(routeSwitches("gitlab.gitlab-shell")) {
		return nil
	}
	if !routes.lacksSSH() || hasUserSSHRoute(r) {
		return checkSSHListenerPort(r)
	}

	origin := r.firstUserOrigin("gitlab.gitlab-shell.gatewayRoute.enabled", "gitlab.gitlab-shell.service.type")
	origin.Field = cmp.Or(origin.Field, r.Fields.Networking)

	fault := r.warn(warning{
		code:    finding.NoRoute,
		id:      routeSSH,
		origin:  origin,
		message: "GitLab shows SSH clone addresses, but no route leads to gitlab-shell" + unseenRouteCaveat(r),
		fixes:   sshRouteFixes(r, finding.NoRoute),
	})

	// "portcullis helm" sees no routes outside the release, and a user who disables this route usually has one.
	fault.Minor = r.isHelmCommand() && r.isDisabledByUser("gitlab.gitlab-shell.gatewayRoute.enabled")
	return []finding.Fault{withRouteName(fault, routeSSH)}
}

// sshRouteFixes lists the ways to route SSH. It suggests the Gateway only if the hostname already uses one.
func sshRouteFixes(r *review, code finding.Code) []finding.Fix {
	addRoute := "set gitlab.gitlab-shell.service.type: LoadBalancer, and a DNS name for it in global.hosts.ssh"
	if slices.Contains(r.routes().HTTP, "HTTPRoute") {
		addRoute = enableGatewayRouteRemedy(r, "gitlab.gitlab-shell")
	}

	return []finding.Fix{
		{Do: addRoute},
		r.externalRouteFix("for a route of your own or no SSH", code, routeSSH),
	}
}

// checkSSHListenerPort warns if all routes for SSH use Gateway listeners on another port than the clone addresses.
func checkSSHListenerPort(r *review) []finding.Fault {
	clonePort := cmp.Or(references.ScalarText(r.Settings.Value("global.shell.port")), defaultSSHPort)
	mayWork := func(route *unstructured.Unstructured) bool { return mayListenOnPort(r, route, clonePort) }

	renderedRoutes := renderedRoutesTo(r, serviceNames(r.Rendered.Objects, "gitlab-shell"))
	if values.Unknown(clonePort) || r.routes().Forwarded || slices.ContainsFunc(renderedRoutes, mayWork) {
		return nil
	}

	userRoutes := findUserRoutes(r, "gitlab-shell", tcpRouteKinds(), nil)
	hasRoutes := len(renderedRoutes) > 0 || len(userRoutes) > 0
	if !hasRoutes || slices.ContainsFunc(userRoutes, mayWork) {
		return nil
	}

	origin := r.firstUserOrigin("global.shell.port", "global.gatewayApi.gatewayRef.name", "global.gatewayApi.enabled")
	fault := r.warn(warning{
		code:    finding.NoRoute,
		id:      "listener for ssh",
		origin:  origin,
		message: "the SSH clone addresses have another port than the Gateway's listener for SSH",
		remedy:  "give global.shell.port and the listener the same port",
		fixes:   []finding.Fix{r.externalRouteFix("if a load balancer maps the port", finding.NoRoute, routeSSH)},
	})
	return []finding.Fault{withRouteName(fault, routeSSH)}
}

// mayListenOnPort reports whether a route may accept connections on a port. It returns false only for a TCPRoute
// whose listeners are all known and all use other ports.
func mayListenOnPort(r *review, route *unstructured.Unstructured, port string) bool {
	var listenerPorts []string
	for _, parentRef := range values.MapsAt(route.Object, "spec", "parentRefs") {
		gateway := resolveGateway(r, parseParentRef(r, parentRef))
		if gateway == nil {
			return true
		}

		// Traefik's listeners have the ports of its pods, which its Service exposes under other numbers.
		if strings.Contains(values.StringAt(gateway.Object, "spec", "gatewayClassName"), "traefik") {
			return true
		}

		sectionName := values.StringAt(parentRef, "sectionName")
		for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
			isSelected := sectionName == "" || listener["name"] == sectionName
			if isSelected && listener["protocol"] == "TCP" {
				listenerPorts = append(listenerPorts, references.ScalarText(listener["port"]))
			}
		}
	}

	if len(listenerPorts) == 0 || values.Unknown(strings.Join(listenerPorts, " ")) {
		return true
	}
	return slices.Contains(listenerPorts, port)
}
