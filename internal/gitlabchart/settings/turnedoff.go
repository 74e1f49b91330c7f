package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CheckDisabledComponents warns about settings for a component that Helm installs by default but the operator does
// not. Values that were written for Helm rely on that default: they set registry.storage, for example, but not
// registry.enabled.
//
// userValues are the chart values as the user wrote them, before the operator overrides any.
func (r Release) CheckDisabledComponents(chartDefaults, userValues map[string]any) []finding.Fault {
	var faults []finding.Fault
	for _, component := range optionalComponents() {
		configuredPath, isConfigured := component.findConfiguration(userValues)
		if !isConfigured || component.isDecidedByUser(userValues) {
			continue
		}

		isOnWithHelm := valueAt(chartDefaults, component.enabledPath) == true
		isOffNow := r.root().get(component.enabledPath).isFalse()
		if !isOnWithHelm || !isOffNow {
			continue
		}

		fault := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ComponentOff,
			Message: "has settings for " + component.name +
				", which is on by default with Helm but off under the operator",
			Remedy: component.remedy,
		}
		origin := r.root().get(configuredPath).origin()
		faults = append(faults, fault.At(origin))
	}
	return faults
}

// isReportedAsComponent reports whether CheckDisabledComponents answers for a switch that the operator turns off, so
// that one missing switch gets one warning.
func isReportedAsComponent(enabled setting) bool {
	// This switch follows registry.enabled. Turned on alone, it would make GitLab call a registry that does not exist.
	if enabled.dottedPath() == "global.registry.enabled" {
		return true
	}

	for _, component := range optionalComponents() {
		if component.enabledPath == enabled.dottedPath() {
			_, isConfigured := component.findConfiguration(enabled.release.effective.Written())
			return isConfigured
		}
	}
	return false
}

// optionalComponent is a part of the chart that the operator turns off.
type optionalComponent struct {
	// name is the component's name in a message.
	name string
	// enabledPath is the chart value that turns the component on.
	enabledPath string
	// formerEnabledPath, if set, did so in older charts. It has no effect, but shows what the user wants.
	formerEnabledPath string
	// configPaths are the chart values that configure the component.
	configPaths []string
	// optOutPaths are chart values that show that the user does without the component, such as an external host.
	optOutPaths []string
	remedy      string
}

func optionalComponents() []optionalComponent {
	const installSeparately = "install it separately, and remove these values"
	return []optionalComponent{
		{
			name:        "the registry",
			enabledPath: "registry.enabled",
			configPaths: []string{
				"registry",
				"global.registry.bucket",
				"global.hosts.registry.name",
				"global.registry.notifications",
				"global.registry.redis",
			},
			optOutPaths: []string{"global.registry.enabled", "global.registry.host", "global.registry.api.host"},
			remedy:      "set registry.enabled to true, or to false to do without it",
		},
		{
			name:        "the Gateway API",
			enabledPath: "global.gatewayApi.enabled",
			configPaths: []string{"gatewayApiResources", "global.gatewayApi.gatewayRef"},
			remedy:      "set global.gatewayApi.enabled to true, or to false to do without it",
		},
		{
			name:        "the bundled Runner",
			enabledPath: "gitlab-runner.install",
			configPaths: []string{"gitlab-runner"},
			remedy:      installSeparately,
		},
		{
			name:        "the bundled NGINX",
			enabledPath: "nginx-ingress.enabled",
			configPaths: []string{"nginx-ingress"},
			remedy:      installSeparately,
		},
		{
			name:              "the bundled cert-manager",
			enabledPath:       "installCertmanager",
			formerEnabledPath: "certmanager.install",
			configPaths:       []string{"certmanager"},
			remedy:            installSeparately,
		},
		{
			name:        "the bundled Envoy Gateway",
			enabledPath: "global.gatewayApi.installEnvoy",
			configPaths: []string{"envoy-gateway"},
			remedy:      installSeparately,
		},
	}
}

// findConfiguration returns the first of the component's configPaths at which the user configures something.
func (c optionalComponent) findConfiguration(userValues map[string]any) (path string, found bool) {
	for _, path := range c.configPaths {
		if configuresSomething(valueAt(userValues, path)) {
			return path, true
		}
	}
	return "", false
}

// isDecidedByUser reports whether the user has set the component's switch, or has opted out in another way.
func (c optionalComponent) isDecidedByUser(userValues map[string]any) bool {
	if isWanted, isSet := valueAt(userValues, c.formerEnabledPath).(bool); isSet {
		return !isWanted
	}
	if valueAt(userValues, c.enabledPath) != nil {
		return true
	}

	return slices.ContainsFunc(c.optOutPaths, func(path string) bool {
		value := valueAt(userValues, path)
		return value == false || configuresSomething(value)
	})
}

// configuresSomething reports whether a value does more than turn things off. It is true for {concurrent: 4}, and
// false for {ingress: {enabled: false}, storage: {}}.
func configuresSomething(value any) bool {
	return values.Any(value, nil, func(_ values.Path, nested any) bool {
		return values.IsScalar(nested) && setting{value: nested}.isTruthy()
	})
}

func valueAt(tree map[string]any, dottedPath string) any {
	return values.At(tree, strings.Split(dottedPath, ".")...)
}
