package settings

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// routeKind is a kind of route that each component configures in a map of its own, but that a global switch turns on.
// A component's map overrides the global switch only if the user writes "enabled" into that map.
type routeKind struct {
	// key is the key of a component's map, as in gitlab.kas.ingress.
	key        string
	switchPath string
	// subject names the routes in a message.
	subject string
	// exemptKeys are the keys of the map that also take effect without such a route.
	exemptKeys []string
	source     string
}

func routeKinds() []routeKind {
	return []routeKind{
		{
			key:        "ingress",
			switchPath: "global.ingress.enabled",
			subject:    "Ingresses",
			// These values also decide the self-signed certificate, HTTPRoutes and the configuration of KAS.
			exemptKeys: []string{"tls", "agentPath", "k8sApiPath", "workspacesServerApiPath"},
			source:     "chart, gitlab.ingress.enabled in _helpers.tpl",
		},
		{
			key:        "gatewayRoute",
			switchPath: "global.gatewayApi.enabled",
			subject:    "the routes of the Gateway API",
			source:     "chart, _gateway.tpl",
		},
	}
}

// check returns the warning for the first component that configures a route while the global switch is left off.
func (k routeKind) check(root setting, isUnknown func([]string) bool) (finding.Fault, bool) {
	globalSwitch := root.get(k.switchPath)
	if !isLeftOff(globalSwitch) {
		return finding.Fault{}, false
	}

	for _, component := range append(root.child("gitlab").children(), root.child("registry")) {
		section := component.child(k.key)
		ownSwitch := section.child(switchKey)
		followsGlobalSwitch := section.defaultValue() != nil && ownSwitch.value == nil
		if !followsGlobalSwitch || isTurnedOff(component) {
			continue
		}

		// Each Deployment of webservice can override the component's map.
		overrides := component.glob([]string{"deployments", "*", k.key})
		unused, found := k.findUnusedSetting(append([]setting{section}, overrides...))
		if found && !isUnknown([]string{k.switchPath, ownSwitch.dottedPath()}) {
			return k.report(unused, globalSwitch), true
		}
	}
	return finding.Fault{}, false
}

func (k routeKind) report(unused, globalSwitch setting) finding.Fault {
	fault := reportUnusedSetting(unused, globalSwitch, k.subject+" are")

	// An allow-list on an Ingress does not restrict the traffic that arrives through the Gateway.
	if k.key == "ingress" && isEnabled(unused.fromRoot("global.gatewayApi")) {
		fault.Message += ", and it never applies to the Gateway's routes"
	}
	return fault.WithSource(k.source)
}

// findUnusedSetting returns the first entry of the maps that the user has configured, and that only a route reads.
func (k routeKind) findUnusedSetting(sections []setting) (setting, bool) {
	for _, section := range sections {
		for _, entry := range section.children() {
			// A Deployment has no default path, so "/" there only repeats what the chart does without Deployments.
			isRootPath := entry.key() == "path" && entry.text() == "/"
			if !isRootPath && !slices.Contains(k.exemptKeys, entry.key()) && isConfigured(entry, nil) {
				return entry, true
			}
		}
	}
	return setting{}, false
}
