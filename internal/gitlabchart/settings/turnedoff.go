package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// component is a part of the chart that the operator turns off.
type component struct {
	name, toggle string
	// settings are the values that configure it, and instead those that show that the user does without it.
	settings, instead string
	remedy            string
}

func components() []component {
	const separately = "install it separately, and remove these values"
	return []component{
		{
			"the registry",
			"registry.enabled",
			"registry global.registry.bucket global.hosts.registry.name",
			"global.registry.enabled global.registry.host global.registry.api.host",
			"set registry.enabled to true, or to false to do without it",
		},
		{
			"the Gateway API", "global.gatewayApi.enabled", "gatewayApiResources global.gatewayApi.gatewayRef", "",
			"set global.gatewayApi.enabled to true, or to false to do without it",
		},
		{"the bundled Runner", "gitlab-runner.install", "gitlab-runner", "", separately},
		{"the bundled NGINX", "nginx-ingress.enabled", "nginx-ingress", "", separately},
		{"the bundled cert-manager", "installCertmanager", "certmanager", "certmanager.install", separately},
		{"the bundled Envoy Gateway", "global.gatewayApi.installEnvoy", "envoy-gateway", "", separately},
	}
}

// TurnedOff warns of settings for a component that is on by the chart's defaults, and that only the
// operator turns off. Values that were written for Helm rely on those defaults. Written are the
// user's chart values, with those that an override replaces.
func (r Release) TurnedOff(defaults, written map[string]any) []finding.Fault {
	var out []finding.Fault
	at := func(root any, path string) any { return values.At(root, strings.Split(path, ".")...) }
	for _, c := range components() {
		paths := strings.Fields(c.settings)
		i := slices.IndexFunc(paths, func(path string) bool { return configures(at(written, path)) })
		if i < 0 || at(defaults, c.toggle) != true || !r.root().get(c.toggle).off() || at(written, c.toggle) != nil {
			continue
		}
		if !slices.ContainsFunc(strings.Fields(c.instead), func(path string) bool {
			return at(written, path) == false || configures(at(written, path))
		}) {
			out = append(out, finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ComponentOff,
				Message:  "has settings for " + c.name + ", which is on by default with Helm but off under the operator",
			}.Advise(c.remedy).At(r.root().get(paths[i]).origin()))
		}
	}

	return out
}

// configures reports whether a value does more than turn things off.
func configures(value any) bool {
	return values.Any(value, nil, func(_ values.Path, below any) bool {
		return values.IsScalar(below) && setting{value: below}.on()
	})
}
