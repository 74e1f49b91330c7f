package crosscheck

import (
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// monitor is a ServiceMonitor or a PodMonitor of the Prometheus Operator.
type monitor struct {
	*node
	// selectsPods is true for a PodMonitor.
	selectsPods bool
	selector    selector
	// namespaces are the namespaces in which the monitor looks for targets.
	namespaces []string
}

// checkMonitor reports a ServiceMonitor or PodMonitor that selects nothing, or names a port that its targets do not
// have. Either mistake leaves metrics unscraped without causing an error.
func (c *Cluster) checkMonitor(obj *node) []Problem {
	m, ok := c.parseMonitor(obj)
	if !ok {
		return nil
	}

	var targets []*node
	for _, namespace := range m.namespaces {
		targets = append(targets, c.possibleTargets(m, namespace).find(m.selector)...)
	}

	if len(targets) == 0 {
		return c.explainMissingTargets(m)
	}
	if c.mayHaveOperatorTargets(m) {
		return nil // The targets that an operator creates may have any port.
	}
	return withGap(m.checkEndpointPorts(targets), c.findMonitoredRelease(m))
}

// parseMonitor returns false if the object is not a monitor, or if its selector or namespaces are unknown.
func (c *Cluster) parseMonitor(obj *node) (monitor, bool) {
	selectsPods := obj.isKind("PodMonitor.monitoring.coreos.com")
	if !selectsPods && !obj.isKind("ServiceMonitor.monitoring.coreos.com") {
		return monitor{}, false
	}

	sel, known := obj.labelSelector()
	namespaces := c.monitoredNamespaces(obj)
	if !known || slices.ContainsFunc(namespaces, hasPlaceholder) {
		return monitor{}, false
	}
	return monitor{node: obj, selectsPods: selectsPods, selector: sel, namespaces: namespaces}, true
}

// monitoredNamespaces evaluates spec.namespaceSelector, which defaults to the monitor's own namespace.
func (c *Cluster) monitoredNamespaces(obj *node) []string {
	if obj.valueAt("spec", "namespaceSelector", "any") == true {
		return slices.Sorted(maps.Keys(c.byNamespace))
	}

	matchNames, _ := obj.valueAt("spec", "namespaceSelector", "matchNames").([]any)
	if len(matchNames) == 0 {
		return []string{obj.id.Namespace}
	}

	namespaces := make([]string, len(matchNames))
	for i, name := range matchNames {
		namespaces[i] = references.ScalarText(name)
	}
	return slices.Compact(namespaces)
}

// explainMissingTargets looks for the wrong namespace or label that leaves a monitor without targets.
// It reports nothing if no object appears to be the intended target.
func (c *Cluster) explainMissingTargets(m monitor) []Problem {
	if problems := c.checkTargetInOwnNamespace(m); len(problems) > 0 {
		return problems
	}

	var candidates []*node
	for _, namespace := range m.namespaces {
		candidates = append(candidates, firstN(c.possibleTargets(m, namespace).objects, maxSelectorCandidates)...)
	}

	problems := c.explainUnmatchedSelector(m.node, m.selector, candidates, m.targetKind(), "nothing is scraped")
	if len(problems) > 0 || c.mayHaveOperatorTargets(m) {
		return problems
	}

	// The target may still be in a gap: a release that was not rendered, or manifests that were not built.
	gap := c.findMonitoredRelease(m)
	if gap == nil {
		gap = c.input.Gaps.First(func(g *references.Gap) bool {
			return !g.IsRelease() && slices.ContainsFunc(m.namespaces, g.MayCoverNamespace)
		})
	}
	return withGap(c.checkTargetInOtherNamespace(m), gap)
}

// checkTargetInOwnNamespace reports a monitor that searches other namespaces although its target is next to it.
func (c *Cluster) checkTargetInOwnNamespace(m monitor) []Problem {
	if len(m.selector.labels) == 0 {
		return nil
	}

	targets := c.possibleTargets(m, m.id.Namespace).find(m.selector)
	if len(targets) == 0 || !m.isAppliedWith(targets[0]) {
		return nil
	}

	kind := m.targetKind()
	return []Problem{{
		Code:    finding.SelectorUnmatched,
		Path:    []string{"spec", "namespaceSelector", "matchNames", "0"},
		Subject: kind,
		Other:   targets[0].Unstructured,
		Rule:    fmt.Sprintf("is %q, where the selector matches no %s, so nothing is scraped", m.namespaces[0], kind),
		Remedy:  fmt.Sprintf("correct the namespace: %s is in namespace %q", targets[0], m.id.Namespace),
	}}
}

// checkTargetInOtherNamespace reports a monitor that is applied with a matching target, but does not search the
// namespace of that target.
func (c *Cluster) checkTargetInOtherNamespace(m monitor) []Problem {
	if len(m.selector.labels) == 0 || !c.input.Complete {
		return nil
	}

	for _, namespace := range slices.Sorted(maps.Keys(c.byNamespace)) {
		for _, target := range c.possibleTargets(m, namespace).find(m.selector) {
			if !m.isAppliedWith(target) || hasPlaceholder(namespace) {
				continue
			}

			return []Problem{{
				Code:    finding.SelectorUnmatched,
				Path:    []string{"spec", "namespaceSelector"},
				Subject: m.targetKind(),
				Other:   target.Unstructured,
				Rule:    fmt.Sprintf("leaves out namespace %q of %s, so nothing is scraped", namespace, target),
				Remedy:  "add it to matchNames",
			}}
		}
	}

	return nil
}

// possibleTargets returns the workloads or the Services of a namespace, depending on the kind of the monitor.
func (c *Cluster) possibleTargets(m monitor, namespace string) *labelIndex {
	if m.selectsPods {
		return &c.namespace(namespace).workloads
	}
	return &c.namespace(namespace).services
}

// mayHaveOperatorTargets reports whether an operator, or Kubernetes itself, may create targets for a monitor.
func (c *Cluster) mayHaveOperatorTargets(m monitor) bool {
	return slices.ContainsFunc(m.namespaces, func(namespace string) bool {
		return m.selector.maySelectOperatorObjects(c.namespace(namespace))
	})
}

// findMonitoredRelease returns an unrendered release that may contain targets for a monitor, or nil.
func (c *Cluster) findMonitoredRelease(m monitor) *references.Gap {
	for _, namespace := range m.namespaces {
		if release := c.findSelectedRelease(m.selector, namespace); release != nil {
			return release
		}
	}
	return nil
}

// checkEndpointPorts reports the endpoints whose port name none of the targets has.
func (m monitor) checkEndpointPorts(targets []*node) []Problem {
	portNames := m.portNamesOf(targets)
	if slices.ContainsFunc(portNames, hasPlaceholder) {
		return nil
	}

	var problems []Problem
	for _, endpoint := range m.endpoints() {
		port := endpoint.textAt("port")
		isCheckable := port != "" && !hasPlaceholder(port) && !isMeshSidecarPort(port)
		if !isCheckable || slices.Contains(portNames, port) {
			continue
		}

		remedy, suggestion := suggestName(port, portNames, "give the port a name")
		if isNumber(port) {
			remedy = "this field takes the name of a port, so " + remedy
		}

		problems = append(problems, Problem{
			Code:       finding.ReferenceMissing,
			Path:       endpoint.pathTo("port"),
			Subject:    "port " + port,
			Other:      targets[0].Unstructured,
			Rule:       fmt.Sprintf("names port %q, which %s does not have, so it is not scraped", port, targets[0]),
			Remedy:     remedy,
			Suggestion: suggestion,
		})
		if len(problems) == maxProblems {
			break
		}
	}

	return problems
}

func (m monitor) portNamesOf(targets []*node) []string {
	if m.selectsPods {
		names, _ := containerPortNamesAndNumbers(targets)
		return names
	}

	var names []string
	for _, service := range targets {
		for _, port := range service.itemsAt("spec", "ports") {
			if name := port.textAt("name"); name != "" {
				names = append(names, name)
			}
		}
	}
	return names
}

func (m monitor) endpoints() []listItem {
	if m.selectsPods {
		return m.itemsAt("spec", "podMetricsEndpoints")
	}
	return m.itemsAt("spec", "endpoints")
}

// targetKind returns the word for the monitor's targets in messages.
func (m monitor) targetKind() string {
	if m.selectsPods {
		return "pod"
	}
	return "Service"
}
