package crosscheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// monitor reports a ServiceMonitor or PodMonitor that selects nothing, or names a port that its targets do not have.
func (c *Cluster) monitor(n *node) []Problem {
	ofPods := n.is("PodMonitor.monitoring.coreos.com")
	if !ofPods && !n.is("ServiceMonitor.monitoring.coreos.com") {
		return nil
	}

	s, known := readSelector(n.Object.Object, true, "spec", "selector")
	namespaces := c.monitoredNamespaces(n)
	if !known || slices.ContainsFunc(namespaces, unknown) {
		return nil
	}

	what := "Service"
	endpoints := "endpoints"
	index := func(in *space) *labelIndex { return &in.services }
	if ofPods {
		what, endpoints, index = "pod", "podMetricsEndpoints", func(in *space) *labelIndex { return &in.pods }
	}

	var targets, all []*node
	var release *references.Gap
	operated := false
	for _, namespace := range namespaces {
		in := c.in(namespace)
		targets, all = append(
			targets,
			index(in).find(s)...), append(
			all,
			index(in).all[:min(len(index(in).all), maxCompared)]...)
		release, operated = cmp.Or(release, c.releaseNamedBy(s, namespace)), operated || mayBeOperated(s, in)
	}

	if len(targets) > 0 {
		if operated {
			return nil
		}
		return behind(release, missingEndpoints(n.items("spec", endpoints), targets, ofPods))
	}
	if own := index(c.in(n.id.Namespace)).find(s); len(own) > 0 && own[0].Group == n.Group && len(s.labels) > 0 {
		return []Problem{{
			Code:    finding.SelectorUnmatched,
			Path:    []string{"spec", "namespaceSelector", "matchNames", "0"},
			Subject: what,
			Other:   own[0].Unstructured,
			Rule:    fmt.Sprintf("is %q, where the selector matches no %s, so nothing is scraped", namespaces[0], what),
			Remedy:  fmt.Sprintf("correct the namespace: %s is in namespace %q", own[0], n.id.Namespace),
		}}
	}
	if found := c.unmatched(n, s, all, what, "nothing is scraped"); len(found) > 0 || operated {
		return found
	}

	manifests := c.input.Gaps.First(func(g *references.Gap) bool {
		return !g.IsRelease() && slices.ContainsFunc(namespaces, g.MayCoverNamespace)
	})
	return behind(cmp.Or(release, manifests), c.targetElsewhere(n, s, what, index))
}

func (c *Cluster) monitoredNamespaces(n *node) []string {
	if n.at("spec", "namespaceSelector", "any") == true {
		return slices.Sorted(maps.Keys(c.spaces))
	}
	listed, _ := n.at("spec", "namespaceSelector", "matchNames").([]any)
	if len(listed) == 0 {
		return []string{n.id.Namespace}
	}
	out := make([]string, len(listed))
	for i, namespace := range listed {
		out[i] = references.Text(namespace)
	}
	return slices.Compact(out)
}

// targetElsewhere reports a monitor whose targets are in a namespace that it does not look into.
func (c *Cluster) targetElsewhere(n *node, s selector, what string, index func(*space) *labelIndex) []Problem {
	if len(s.labels) == 0 || !c.input.Complete {
		return nil
	}

	for _, namespace := range slices.Sorted(maps.Keys(c.spaces)) {
		for _, target := range index(c.spaces[namespace]).find(s) {
			if target.Group == n.Group && !unknown(namespace) {
				return []Problem{{
					Code:    finding.SelectorUnmatched,
					Path:    []string{"spec", "namespaceSelector"},
					Subject: what,
					Other:   target.Unstructured,
					Rule:    fmt.Sprintf("leaves out namespace %q of %s, so nothing is scraped", namespace, target),
					Remedy:  "add it to matchNames",
				}}
			}
		}
	}

	return nil
}

func missingEndpoints(endpoints []item, targets []*node, ofPods bool) []Problem {
	names, _ := containerPorts(targets)
	for _, target := range targets {
		for _, port := range target.items("spec", "ports") {
			if !ofPods && port.text("name") != "" {
				names = append(names, port.text("name"))
			}
		}
	}

	var out []Problem
	for _, endpoint := range endpoints {
		port := endpoint.text("port")
		if port == "" || unknown(port) || ofSidecar(port) || slices.ContainsFunc(names, func(name string) bool {
			return name == port || unknown(name)
		}) {
			continue
		}

		remedy, suggestion := choose(port, names, "give the port a name")
		if isNumber(port) {
			remedy = "this field takes the name of a port, so " + remedy
			suggestion = ""
		}
		if len(out) < maxProblems {
			out = append(out, Problem{
				Code:    finding.ReferenceMissing,
				Path:    endpoint.at("port"),
				Subject: "port " + port,
				Other:   targets[0].Unstructured,
				Rule: fmt.Sprintf(
					"names port %q, which %s does not have, so it is not scraped",
					port,
					targets[0],
				),
				Remedy:     remedy,
				Suggestion: suggestion,
			})
		}
	}

	return out
}
