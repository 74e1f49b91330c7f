package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkAddresses warns about addresses that GitLab shows to its users but that would not work from outside the
// cluster, because a route, a listener or a certificate is missing. Each finding's Value identifies the problem, so
// that a caller can tell which findings the previous revision had too.
func checkAddresses(r *review) []finding.Fault {
	if r.hasUnknownSwitch(gatewaySwitches()) {
		return nil // A Gateway can route every address, and decides which certificates and policies are needed.
	}

	releaseLacksRoute := len(checkRenderedHostnameRoute(r)) > 0
	if releaseLacksRoute {
		if !hasUserWebRoute(r) {
			return noteOtherMissingRoutes(r)
		}

		// The user routes the hostname, so the chart's Gateway and certificates do not matter.
		return slices.Concat(checkSSHRoute(r), checkUserComponentRoutes(r), checkBackendPorts(r))
	}

	faults := slices.Concat(
		checkSSHRoute(r),
		checkDefaultGateway(r),
		checkOpenBaoGateway(r),
		checkGatewayListeners(r),
		checkEnvoyFeatures(r),
		checkBackendPorts(r),
	)
	if !needsRoute(r, routeHTTP) {
		return faults
	}

	return slices.Concat(
		faults,
		checkComponentRoutes(r),
		checkCertificates(r),
		checkPlainHTTP(r),
		checkEscapedSlashes(r),
		checkRouteTimeout(r),
	)
}

// publicComponent is a component with a hostname of its own, such as registry.example.com.
type publicComponent struct {
	// routeName is the name of the component's route in AnnotationExternalRoutes.
	routeName string
	// title names the component in a message.
	title string
	// app is the "app" label of the component's Services.
	app string
	// valuesPath is the component's section in the chart values.
	valuesPath string
	// enabledPath is the chart value that turns the component on. It is empty for KAS, which is on by default.
	enabledPath string
	// globalSwitch is the chart value that tells the other components about this one.
	globalSwitch string
}

func publicComponents() []publicComponent {
	return []publicComponent{
		{
			routeName:    routeRegistry,
			title:        "the registry",
			app:          "registry",
			valuesPath:   "registry",
			enabledPath:  "registry.enabled",
			globalSwitch: "global.registry.enabled",
		},
		{
			routeName:    routeKAS,
			title:        "the agent server (KAS)",
			app:          "kas",
			valuesPath:   "gitlab.kas",
			globalSwitch: "global.kas.enabled",
		},
		{
			routeName:    routePages,
			title:        "Pages",
			app:          "gitlab-pages",
			valuesPath:   "gitlab.gitlab-pages",
			enabledPath:  "global.pages.enabled",
			globalSwitch: "global.pages.enabled",
		},
	}
}

// checkComponentRoutes warns about public components that the chart's routes leave out.
func checkComponentRoutes(r *review) []finding.Fault {
	var faults []finding.Fault
	for _, component := range publicComponents() {
		// The chart routes all components alike, unless one of these values makes an exception.
		origin, hasException := r.userValues().FirstSet(
			component.valuesPath+".ingress.enabled",
			component.valuesPath+".gatewayRoute.enabled",
			"gitlab.webservice.ingress.enabled",
			"gitlab.webservice.gatewayRoute.enabled",
			"gitlab.webservice.service.type",
		)
		if !hasException {
			origin = values.Origin{Field: r.Fields.Hostname}
		}

		if component.routeName == routeKAS {
			isInternalOnly := !hasException && !hasKASExternalURL(r)
			if isInternalOnly || isKASServedElsewhere(r) {
				continue
			}
		}
		if !component.lacksRoute(r) {
			continue
		}

		fault := r.warn(warning{
			code:    finding.NoRoute,
			id:      component.routeName,
			origin:  origin,
			message: component.noRouteMessage() + unseenRouteCaveat(r),
			remedy:  component.enableRouteRemedy(r),
			fixes:   []finding.Fix{r.externalRouteFix("for a route of your own", finding.NoRoute, component.routeName)},
		})
		fault.Minor = r.isHelmCommand() && isHTTPRouteDisabledByUser(r, component.valuesPath)
		faults = append(faults, withRouteName(fault, component.routeName))
	}
	return faults
}

// checkUserComponentRoutes warns about public components that the user's own routes leave out. It skips KAS, which is
// on by default, and which many users with their own routes do without.
func checkUserComponentRoutes(r *review) []finding.Fault {
	var faults []finding.Fault
	for _, component := range publicComponents() {
		if component.routeName == routeKAS || !component.lacksRoute(r) {
			continue
		}

		service := serviceNames(r.Rendered.Objects, component.app)[0]
		fault := r.warn(warning{
			code:    finding.NoRoute,
			id:      component.routeName,
			origin:  r.firstUserOrigin(component.enabledPath),
			message: component.noRouteMessage(),
			remedy:  "create a route to " + r.describeObject("Service", service),
			fixes:   []finding.Fix{r.externalRouteFix("for a route elsewhere", finding.NoRoute, component.routeName)},
		})
		faults = append(faults, withRouteName(fault, component.routeName))
	}
	return faults
}

// lacksRoute reports whether the component has a Service that needs a route, but gets none from the release or user.
func (c publicComponent) lacksRoute(r *review) bool {
	services := serviceNames(r.Rendered.Objects, c.app)
	if len(services) == 0 || !needsRoute(r, c.routeName) {
		return false
	}
	if len(renderedRoutesTo(r, services)) > 0 {
		return false
	}
	if r.hasUnknownSwitch(append(routeSwitches(c.valuesPath), c.globalSwitch)) {
		return false
	}
	return len(findUserRoutes(r, c.app, httpRouteKinds(), nil)) == 0
}

func (c publicComponent) noRouteMessage() string {
	return "GitLab shows the address of " + c.title + ", but no route leads there"
}

// enableRouteRemedy suggests an HTTPRoute if GitLab's hostname has one, and otherwise an Ingress.
func (c publicComponent) enableRouteRemedy(r *review) string {
	if c.routeName == routePages && hasPagesCustomDomains(r) {
		return "set " + c.valuesPath + ".service.customDomains.type: LoadBalancer, " +
			"because the chart renders no route for Pages with externalHttp or externalHttps"
	}
	if slices.Contains(r.routes().HTTP, "HTTPRoute") {
		return enableGatewayRouteRemedy(r, c.valuesPath)
	}

	remedy := "set " + c.valuesPath + ".ingress.enabled: true"
	if !r.isSetByUser("global.ingress.class") {
		remedy += ", and name the class of your controller in global.ingress.class"
	}
	return remedy
}

// hasPagesCustomDomains reports whether Pages listens on addresses of its own, which custom domains point to.
func hasPagesCustomDomains(r *review) bool {
	httpAddresses, _ := r.Settings.Value("global.pages.externalHttp").([]any)
	httpsAddresses, _ := r.Settings.Value("global.pages.externalHttps").([]any)
	return len(httpAddresses) > 0 || len(httpsAddresses) > 0
}

// hasKASExternalURL reports whether the rendered gitlab.yml has an external_url, which GitLab gives to agents.
func hasKASExternalURL(r *review) bool {
	return slices.ContainsFunc(r.Rendered.Objects, func(obj *unstructured.Unstructured) bool {
		return strings.Contains(values.StringAt(obj.Object, "data", "gitlab.yml.erb"), " external_url:")
	})
}

// isKASServedElsewhere reports whether the user has given agents another address. It can be a path on GitLab's own
// hostname, which Workhorse forwards to KAS.
func isKASServedElsewhere(r *review) bool {
	if r.isSetByUser("global.appConfig.gitlab_kas.externalUrl") {
		return true
	}

	value, _ := r.Settings.Written("global.hosts.kas.name")
	kasHostname, _ := value.(string)
	return slices.Contains(gitLabHostnames(r.Settings), kasHostname)
}
