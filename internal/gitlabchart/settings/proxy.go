package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// proxyRules report an HTTP proxy that would also get GitLab's internal traffic. The components call each other at
// NAME.NAMESPACE.svc, so http_proxy or https_proxy in extraEnv needs a no_proxy that covers those addresses.
func proxyRules() []rule {
	return []rule{
		incompleteNoProxyRule("global.extraEnv.*"),
		incompleteNoProxyRule("gitlab.*.extraEnv.*"),
		missingNoProxyRule("global.extraEnv"),
		missingNoProxyRule("gitlab.*.extraEnv"),
	}
}

func incompleteNoProxyRule(path string) rule {
	return rule{
		path:           path,
		severity:       finding.Warning,
		dependsOnUnset: true,
		violatedBy:     isIncompleteNoProxy,
		problem: "does not cover the addresses of GitLab's own Services, " +
			"so the calls between them go to the proxy",
		remedy: "add .svc, followed by global.clusterDomain if that is set",
		hint: func(noProxy setting) string {
			return "add " + serviceSuffix(noProxy.fromRoot("global.clusterDomain"))
		},
		source: "GitLab chart, addresses of Services",
	}
}

func missingNoProxyRule(path string) rule {
	return rule{
		path:           path,
		severity:       finding.Warning,
		dependsOnUnset: true,
		violatedBy:     lacksNoProxy,
		problem:        "sets a proxy without no_proxy, so the calls between GitLab's own Services go to the proxy",
		remedy:         "add no_proxy: localhost,127.0.0.1,.svc,.cluster.local",
		source:         "GitLab manual, environment variables",
	}
}

// lacksNoProxy reports whether an extraEnv sets a proxy for a component that gets no_proxy from nowhere.
func lacksNoProxy(extraEnv setting) bool {
	setsNoProxy := func(scope setting) bool {
		return hasVariable(scope.get("extraEnv"), "no_proxy") || hasVariable(scope.get("extraEnvFrom"), "no_proxy")
	}

	for _, component := range affectedComponents(extraEnv) {
		if !proxiesInternalCalls(extraEnv, component) {
			continue
		}

		scopes := append(podScopes(component), component, component.fromRoot("global"))
		if !slices.ContainsFunc(scopes, setsNoProxy) {
			return true
		}
	}
	return false
}

// isIncompleteNoProxy reports whether a variable is a no_proxy that is in effect and misses GitLab's Services.
// For example, ".cluster.local" is not enough, because without global.clusterDomain the addresses end in ".svc".
func isIncompleteNoProxy(variable setting) bool {
	noProxy := variable.text()
	if !isOneOf(variable.key(), "no_proxy", "NO_PROXY") || noProxy == "" {
		return false
	}

	clusterDomain := variable.fromRoot("global.clusterDomain")
	expandsOtherVariable := strings.Contains(noProxy, "$(")
	if expandsOtherVariable || clusterDomain.hasPlaceholder() || coversServices(noProxy, serviceSuffix(clusterDomain)) {
		return false
	}

	globalEnv := variable.fromRoot("global.extraEnv")
	for _, component := range affectedComponents(variable) {
		isProxied := proxiesInternalCalls(globalEnv, component) ||
			proxiesInternalCalls(component.get("extraEnv"), component)
		if isProxied && !isVariableOverridden(variable, component) {
			return true
		}
	}
	return false
}

// affectedComponents returns the components to check for a setting: GitLab's main components if it is global, and
// otherwise the component that it belongs to.
func affectedComponents(env setting) []setting {
	components := env.fromRoot("gitlab")
	if env.path[0] == "global" {
		return []setting{components.child("webservice"), components.child("sidekiq"), components.child("gitlab-shell")}
	}

	name := env.path[1] // The path starts with gitlab.COMPONENT.
	return []setting{components.child(name)}
}

// podScopes returns the sections that configure only some of a component's pods, and can have their own extraEnv.
func podScopes(component setting) []setting {
	return slices.Concat(component.get("pods").children(), component.get("deployments").children())
}

// isVariableOverridden reports whether a more specific extraEnv sets the same variable for any of a component's pods.
func isVariableOverridden(variable, component setting) bool {
	narrowerScopes := podScopes(component)
	if variable.path[0] == "global" {
		narrowerScopes = append(narrowerScopes, component)
	}

	return slices.ContainsFunc(narrowerScopes, func(scope setting) bool {
		return scope.get("extraEnv").child(variable.key()).isTruthy()
	})
}

// proxiesInternalCalls reports whether an extraEnv sets a proxy for a protocol in which a component calls the others.
func proxiesInternalCalls(extraEnv, component setting) bool {
	if component.get("enabled").isFalse() {
		return false
	}

	switch component.key() {
	case "webservice", "sidekiq", "toolbox", "gitlab-shell", "kas":
		// These components also call Gitaly over gRPC, which uses https_proxy even without TLS.
		return hasVariable(extraEnv, "http_proxy") || hasVariable(extraEnv, "https_proxy")
	case "gitaly", "gitlab-pages", "mailroom":
		// These components call only GitLab's API, over HTTP.
		return hasVariable(extraEnv, "http_proxy")
	default:
		return false
	}
}

// serviceSuffix returns the end of the chart's Service addresses: ".svc", or for example ".svc.cluster.local".
func serviceSuffix(clusterDomain setting) string {
	domain := strings.Trim(clusterDomain.text(), ".")
	if domain == "" {
		return ".svc"
	}
	return ".svc." + domain
}

// coversServices reports whether any entry of a no_proxy list may match GitLab's Services, which end in suffix.
func coversServices(noProxy, suffix string) bool {
	entries := strings.ReplaceAll(strings.ToLower(noProxy), ",", " ")
	for entry := range strings.FieldsSeq(entries) {
		// Normalize "svc", "*.svc" and ".svc:8080" to ".svc".
		host, _, _ := strings.Cut(entry, ":")
		domain := "." + strings.TrimLeft(host, "*.")

		if entry == "*" || strings.HasSuffix(suffix, domain) {
			return true
		}

		// A narrower entry such as ".code.svc" may name the release's namespace, unless it is the API server.
		if strings.HasSuffix(domain, suffix) && !strings.HasPrefix(domain, ".kubernetes.default.") {
			return true
		}
	}
	return false
}

// hasVariable reports whether a map of environment variables sets a name, in lower or in upper case.
func hasVariable(variables setting, name string) bool {
	return variables.child(name).isTruthy() || variables.child(strings.ToUpper(name)).isTruthy()
}
