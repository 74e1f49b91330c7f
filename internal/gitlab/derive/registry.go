package derive

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// defaultRegistryClient tells GitLab's Rails application not to use the container registry if no registry is deployed.
//
// The chart has two switches: registry.enabled for the pods, and global.registry.enabled for Rails. If only the pods
// are off, Rails calls a registry that does not exist, and then cannot delete or transfer projects.
func defaultRegistryClient(defaults *values.Builder, userLayers []values.Layer) {
	layers := append([]values.Layer{defaults.Layer()}, userLayers...)
	merged := values.Merge(layers...)

	podsEnabled, isSet := merged.Lookup(values.Path{"registry", "enabled"})
	podsTurnedOff := isSet && podsEnabled == false
	if podsTurnedOff && !hasExternalRegistry(merged) {
		defaults.Set(operatorOwn, false, "global", "registry", "enabled")
	}
}

// hasExternalRegistry reports whether the values point Rails to a registry outside the release.
// A public host alone is enough, because Rails issues that registry's tokens only while its switch is on.
func hasExternalRegistry(merged values.Effective) bool {
	sections := []values.Path{
		{"global", "registry"},
		{"gitlab", "webservice", "registry"},
		{"gitlab", "sidekiq", "registry"},
		{"gitlab", "toolbox", "registry"},
	}

	for _, section := range sections {
		setting := func(keys ...string) string { return textAt(merged, slices.Concat(section, keys)...) }

		hasHost := setting("host") != "" || setting("api", "host") != ""
		if hasHost || isExternalRegistryService(setting("api", "serviceName")) {
			return true
		}
	}
	return isExternalRegistryService(textAt(merged, "global", "hosts", "registry", "serviceName"))
}

// isExternalRegistryService reports whether a Service name is set and differs from the chart's own registry.
func isExternalRegistryService(name string) bool {
	return name != "" && name != "registry"
}
