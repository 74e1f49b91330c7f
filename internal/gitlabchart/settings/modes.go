package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// mode is one choice of a value such as service.type, with the settings that the chart reads only for that choice.
type mode struct {
	// components are the dotted paths of the maps that have the mode.
	components []string
	// key is the dotted path of the choice within a component.
	key string
	// value selects the mode.
	value string
	// fallback is the choice that the templates make if the key has no value. Without either, nothing is reported.
	fallback string
	// settings are dotted paths within the map that holds the key.
	settings []string
	// required are the settings without which the chart refuses the mode.
	required []string
	// replacedBy are the dotted paths within a component that make the chart read neither the key nor the settings.
	replacedBy []string
}

// modes lists the modes that a user can overlook. The test of modes in test/routes compares them with the render.
func modes() []mode {
	return slices.Concat(
		autoscalerModes("cpu", ""),
		autoscalerModes("memory", "Utilization"), // The chart has no defaults for memory.
		[]mode{
			{
				components: []string{"gitlab.webservice"},
				key:        "service.type",
				value:      "LoadBalancer",
				settings:   []string{"loadBalancerIP", "loadBalancerSourceRanges"},
				required:   []string{"loadBalancerSourceRanges"},
			},
			{
				components: []string{"gitlab.kas"},
				key:        "service.type",
				value:      "LoadBalancer",
				settings:   []string{"loadBalancerIP", "loadBalancerSourceRanges"},
			},
			{
				components: []string{"gitlab.gitaly", "registry"},
				key:        "service.type",
				value:      "LoadBalancer",
				fallback:   "ClusterIP",
				settings:   []string{"loadBalancerIP"},
			},
			{
				components: []string{"gitlab.gitlab-shell"},
				key:        "service.type",
				value:      "NodePort",
				settings:   []string{"nodePort"},
			},
			{
				components: []string{"gitlab.gitlab-shell"},
				key:        "sshDaemon",
				value:      "gitlab-sshd",
				settings: []string{
					"config.ciphers",
					"config.kexAlgorithms",
					"config.macs",
					"config.proxyHeaderTimeout",
					"config.proxyPolicy",
					"config.publicKeyAlgorithms",
				},
			},
			{
				components: []string{"global.appConfig.incomingEmail", "global.appConfig.serviceDeskEmail"},
				key:        "inboxMethod",
				value:      "microsoft_graph",
				settings:   []string{"tenantId", "clientId", "clientSecret.secret"},
				required:   []string{"tenantId", "clientId", "clientSecret.secret"},
			},
		},
	)
}

// autoscalerModes returns the two kinds of target for a resource, such as "cpu".
func autoscalerModes(resource, fallback string) []mode {
	utilization := mode{
		components: []string{
			"gitlab.gitlab-pages",
			"gitlab.gitlab-shell",
			"gitlab.kas",
			"gitlab.mailroom",
			"gitlab.sidekiq",
			"gitlab.webservice",
			"registry",
		},
		key:        "hpa." + resource + ".targetType",
		value:      "Utilization",
		fallback:   fallback,
		settings:   []string{"targetAverageUtilization"},
		replacedBy: []string{"hpa.customMetrics", "keda.triggers"},
	}

	averageValue := utilization
	averageValue.value = "AverageValue"
	averageValue.settings = []string{"targetAverageValue"}
	return []mode{utilization, averageValue}
}

// CheckModes warns about settings that only another mode reads, such as hpa.cpu.targetAverageUtilization without
// its targetType. As with a switch, a mode that the user has written counts as a decision.
// isUnknown is as for CheckSwitches.
func (r Release) CheckModes(isUnknown func(dottedPaths []string) bool) []finding.Fault {
	var faults []finding.Fault
	for _, mode := range modes() {
		for _, path := range mode.components {
			component := r.root().get(path)
			if isOff(component) {
				continue
			}

			fault, found := mode.check(component)
			if found && !isUnknown(mode.decidingPaths(path)) {
				faults = append(faults, fault)
			}
		}
	}
	return faults
}

// check returns the warning for the first unread setting of a component, or of one of its Deployments.
func (m mode) check(component setting) (finding.Fault, bool) {
	inherited := cmp.Or(component.get(m.key).text(), m.fallback)
	isReplaced := func(scope setting) bool {
		return slices.ContainsFunc(m.replacedBy, func(path string) bool { return scope.get(path).isTruthy() })
	}
	if inherited == "" || inherited == m.value || isReplaced(component) {
		return finding.Fault{}, false
	}

	// Each Deployment of Sidekiq or webservice inherits the component's values, and can override them.
	scopes := slices.Concat(component.child("pods").children(), component.child("deployments").children())
	choosesMode := func(scope setting) bool { return scope.get(m.key).isExplicit() }
	if !slices.ContainsFunc(scopes, choosesMode) {
		scopes = slices.Insert(scopes, 0, component)
	}

	for _, scope := range scopes {
		if choosesMode(scope) || isReplaced(scope) {
			continue
		}

		choice := scope.get(m.key)
		for _, path := range m.settings {
			if unread := choice.parent().get(path); isConfigured(unread, nil) {
				return m.report(unread, choice), true
			}
		}
	}
	return finding.Fault{}, false
}

// decidingPaths returns the dotted paths at which a component or its Deployments can choose the mode.
func (m mode) decidingPaths(componentPath string) []string {
	return []string{
		strings.Join([]string{componentPath, m.key}, "."),
		strings.Join([]string{componentPath, "pods.*", m.key}, "."),
		strings.Join([]string{componentPath, "deployments.*", m.key}, "."),
	}
}

func (m mode) report(unread, choice setting) finding.Fault {
	remedy := fmt.Sprintf("set %s to %s", choice.effectivePath(), m.value)
	isSet := func(path string) bool { return choice.parent().get(path).isTruthy() }
	if missing := slices.DeleteFunc(slices.Clone(m.required), isSet); len(missing) > 0 {
		remedy += " and add " + strings.Join(missing, ", ") + " beside it"
	}

	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.SettingInvalid,
		Message:  fmt.Sprintf("has no effect, because the chart reads it only if %s is %s", choice.key(), m.value),
		Value:    finding.Digest(m.key + "=" + m.value),
	}
	return fault.Advise(remedy).Advise("remove this key").At(unread.origin())
}
