package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func proxyRules() []rule {
	withoutExceptions := func(at string, broken func(setting) bool) rule {
		return rule{
			at: at, severity: finding.Warning, absent: true, broken: when(broken),
			problem: "sets a proxy without no_proxy, so the calls between GitLab's own Services go to the proxy",
			remedy:  "add no_proxy: localhost,127.0.0.1,.svc,.cluster.local", source: "GitLab manual, environment variables",
		}
	}
	return []rule{
		withoutExceptions("global.extraEnv", func(s setting) bool {
			return slices.ContainsFunc([]string{"gitlab.webservice", "gitlab.sidekiq", "gitlab.gitlab-shell"}, func(component string) bool {
				return proxiesOwnCalls(s, s.top(component))
			})
		}),
		withoutExceptions("gitlab.*.extraEnv", func(s setting) bool { return proxiesOwnCalls(s, s.top("gitlab").child(s.path[1])) }),
	}
}

// proxiesOwnCalls reports whether some variables send the calls of a component within the release to a proxy.
func proxiesOwnCalls(variables, component setting) bool {
	// These call Gitaly by gRPC, which takes https_proxy also without TLS. The others call only the API, over HTTP.
	usesGRPC := oneOf(component.key(), "webservice", "sidekiq", "toolbox", "gitlab-shell", "kas")
	usesHTTP := usesGRPC || oneOf(component.key(), "gitaly", "gitlab-pages", "mailroom")
	proxied := usesHTTP && hasVariable(variables, "http_proxy") || usesGRPC && hasVariable(variables, "https_proxy")
	if !proxied || component.get("enabled").off() {
		return false
	}
	scopes := slices.Concat([]setting{component.top("global"), component}, component.get("pods").children(), component.get("deployments").children())
	return !slices.ContainsFunc(scopes, func(scope setting) bool {
		return hasVariable(scope.get("extraEnv"), "no_proxy") || hasVariable(scope.get("extraEnvFrom"), "no_proxy")
	})
}

func hasVariable(variables setting, name string) bool {
	return variables.child(name).on() || variables.child(strings.ToUpper(name)).on()
}
