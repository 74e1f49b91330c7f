package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func proxyRules() []rule {
	withoutExceptions := func(at string, broken func(setting) bool) rule {
		return rule{
			at:       at,
			severity: finding.Warning,
			absent:   true,
			broken:   when(broken),
			problem:  "sets a proxy without no_proxy, so the calls between GitLab's own Services go to the proxy",
			remedy:   "add no_proxy: localhost,127.0.0.1,.svc,.cluster.local",
			source:   "GitLab manual, environment variables",
		}
	}
	tooNarrow := func(at string) rule {
		return rule{
			at:       at,
			severity: finding.Warning,
			absent:   true,
			broken:   missesOwnServices,
			problem:  "does not cover the addresses of GitLab's own Services, so the calls between them go to the proxy",
			remedy:   "add .svc, followed by global.clusterDomain if that is set",
			source:   "GitLab chart, addresses of Services",
		}
	}
	return []rule{
		tooNarrow("global.extraEnv.*"), tooNarrow("gitlab.*.extraEnv.*"),
		withoutExceptions("global.extraEnv", func(s setting) bool {
			return slices.ContainsFunc(
				[]string{"gitlab.webservice", "gitlab.sidekiq", "gitlab.gitlab-shell"},
				func(component string) bool {
					return proxiesOwnCalls(s, s.top(component))
				},
			)
		}),
		withoutExceptions("gitlab.*.extraEnv", func(s setting) bool {
			return proxiesOwnCalls(s, s.top("gitlab").child(s.path[1]))
		}),
	}
}

// usesProxy reports whether some variables give a component a proxy for the kinds of call that it
// makes within the release.
func usesProxy(variables, component setting) bool {
	// These call Gitaly by gRPC, which takes https_proxy also without TLS. The others call only the API, over HTTP.
	usesGRPC := oneOf(component.key(), "webservice", "sidekiq", "toolbox", "gitlab-shell", "kas")
	usesHTTP := usesGRPC || oneOf(component.key(), "gitaly", "gitlab-pages", "mailroom")
	proxied := (usesHTTP && hasVariable(variables, "http_proxy")) || (usesGRPC && hasVariable(variables, "https_proxy"))
	return proxied && !component.get("enabled").off()
}

// proxiesOwnCalls reports whether some variables give a component a proxy, and nothing makes an exception.
func proxiesOwnCalls(variables, component setting) bool {
	return usesProxy(variables, component) && !slices.ContainsFunc(scopesOf(component), func(scope setting) bool {
		return hasVariable(scope.get("extraEnv"), "no_proxy") || hasVariable(scope.get("extraEnvFrom"), "no_proxy")
	})
}

// scopesOf returns the maps whose variables the pods of a component may get, the widest first.
func scopesOf(component setting) []setting {
	return slices.Concat(
		[]setting{component.top("global"), component},
		component.get("pods").children(),
		component.get("deployments").children(),
	)
}

// missesOwnServices reports whether a variable is a no_proxy in effect that covers no NAME.NAMESPACE.svc.
func missesOwnServices(variable setting) (broken bool, hint string) {
	domain := variable.top("global.clusterDomain")
	suffix := strings.TrimSuffix(".svc."+strings.Trim(domain.text(), "."), ".")
	isList := oneOf(variable.key(), "no_proxy", "NO_PROXY") && variable.text() != "" &&
		!strings.Contains(variable.text(), "$(")
	if !isList || domain.unknown() || exempts(variable.text(), suffix) {
		return false, ""
	}

	components := []string{"webservice", "sidekiq", "gitlab-shell"}
	narrower := 1
	if variable.path[0] != "global" {
		components = variable.path[1:2]
		narrower = 2
	}

	return slices.ContainsFunc(components, func(name string) bool {
		component := variable.top("gitlab").child(name)
		proxied := usesProxy(component.top("global.extraEnv"), component) ||
			usesProxy(component.get("extraEnv"), component)
		replaces := func(scope setting) bool { return scope.get("extraEnv").child(variable.key()).on() }
		return proxied && !slices.ContainsFunc(scopesOf(component)[narrower:], replaces)
	}), "add " + suffix
}

// exempts reports whether an entry of no_proxy matches some host with a suffix.
func exempts(list, suffix string) bool {
	for entry := range strings.FieldsSeq(strings.ReplaceAll(strings.ToLower(list), ",", " ")) {
		host, _, _ := strings.Cut(entry, ":")
		host = "." + strings.TrimLeft(host, "*.")
		mayNameRelease := strings.HasSuffix(host, suffix) && !strings.HasPrefix(host, ".kubernetes.default.")
		if entry == "*" || strings.HasSuffix(suffix, host) || mayNameRelease {
			return true
		}
	}
	return false
}

func hasVariable(variables setting, name string) bool {
	return variables.child(name).on() || variables.child(strings.ToUpper(name)).on()
}
