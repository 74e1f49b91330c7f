package settings

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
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

// addWarning returns the warnings with one for the kind's global switch, if a component needs that switch.
// A warning that the switch already has stays at its place, so that one ignore covers the switch.
func (k routeKind) addWarning(faults []finding.Fault, root setting, isUnknown func([]string) bool) []finding.Fault {
	globalSwitch := root.get(k.switchPath)
	digest := finding.Digest(globalSwitch.effectivePath().String())
	i := slices.IndexFunc(faults, func(fault finding.Fault) bool { return fault.Value == digest })

	unused, found := k.findUnusedRoute(root, isUnknown)
	switch {
	case found && i >= 0:
		faults[i] = faults[i].WithNote(unused.parent().effectivePath().String() + " has no effect either")
	case found:
		i = len(faults)
		faults = append(faults, reportUnusedSetting(unused, globalSwitch, k.subject+" are").WithSource(k.source))
	}

	gatewayAPI := root.get("global.gatewayApi")
	if i >= 0 && k.key == "ingress" && isEnabled(gatewayAPI) {
		faults[i] = adviseBesideGateway(faults[i], globalSwitch, gatewayAPI)
	}
	return faults
}

// findUnusedRoute returns a setting of the first component that configures a route while the global switch is left off.
func (k routeKind) findUnusedRoute(root setting, isUnknown func([]string) bool) (setting, bool) {
	if !isLeftOff(root.get(k.switchPath)) {
		return setting{}, false
	}

	for _, component := range gitLabComponents(root) {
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
			return unused, true
		}
	}
	return setting{}, false
}

// adviseBesideGateway replaces the advice to turn Ingresses on. With that switch alone the Gateway would still serve
// GitLab, and an allow-list on an Ingress does not restrict the traffic that arrives through the Gateway.
func adviseBesideGateway(fault finding.Fault, ingressSwitch, gatewayAPI setting) finding.Fault {
	gatewayOff := "turn off enabled, installEnvoy and configureCertmanager in " + gatewayAPI.effectivePath().String()
	if enabled := gatewayAPI.child(switchKey); enabled.origin().Kind == values.Derived && enabled.hasUserField() {
		gatewayOff = "remove " + enabled.origin().Field
	}

	switchPath := ingressSwitch.effectivePath().String()
	fault.Message += ", and it never applies to the Gateway's routes"
	return fault.WithoutFixes().WithFix(
		finding.Fix{
			When: "to keep the Gateway",
			Do: "configure any allow-list or other restriction there, such as in Envoy Gateway's SecurityPolicy, " +
				"and then set " + switchPath + " to false",
		},
		finding.Fix{
			When: "to move to Ingresses",
			Do:   fmt.Sprintf("set %s to true, point DNS to their address, and then %s", switchPath, gatewayOff),
		},
	)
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
