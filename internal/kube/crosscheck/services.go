package crosscheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// service reports a Service that selects no pods, or sends traffic to a port that they do not have.
func (c *Cluster) service(n *node) []Problem {
	if !n.is("Service") || n.at("spec", "type") == "ExternalName" {
		return nil
	}

	s, known := readSelector(n.Object.Object, false, "spec", "selector")
	if !known || len(s.labels) == 0 {
		return nil
	}

	in := c.in(n.id.Namespace)
	pods := in.pods.find(s)
	if len(pods) == 0 {
		return c.unmatched(n, s, in.pods.all, "pod", "the Service has no endpoints")
	}

	names, numbers := containerPorts(pods)
	if slices.ContainsFunc(slices.Concat(names, numbers), unknown) || onlyJobs(pods) {
		return nil
	}

	var out []Problem
	for _, port := range n.items("spec", "ports") {
		target := targetOf(port)
		field := "targetPort"
		if port.text(field) == "" {
			field = "port"
		}

		p := Problem{
			Code:    finding.ReferenceMissing,
			Path:    port.at(field),
			Subject: "port " + target,
			Other:   pods[0].Unstructured,
		}
		switch numeric := isNumber(target); {
		case unknown(target) || ofSidecar(target) || len(out) >= maxProblems:
		case !numeric && !slices.Contains(names, target):
			p.Rule = fmt.Sprintf(
				"names port %q, which no container of %s has, so this port has no endpoints",
				target,
				pods[0],
			)
			p.Remedy, p.Suggestion = chooseName(n, target, names)
			p.IsUnusedSidePort, p.Used = c.isIdle(n, port, pods), c.isUsed(n, port)
			if c.isUnusedForMetrics(n, port, pods) {
				p.IsUnusedSidePort = true
				p.Unproven = true
			}
			out = append(out, p)
		case numeric && !slices.Contains(numbers, target):
			if free := c.meantPorts(n, pods, target); len(free) > 0 {
				p.Unproven = true // The program may listen there all the same.
				p.Rule = fmt.Sprintf("sends traffic to port %s, which no container of %s declares", target, pods[0])
				p.Fixes = []finding.Fix{
					{When: "if the program listens there", Do: "declare it as containerPort"},
					{When: "otherwise", Do: retarget(c.fittingPorts(n, port, pods, free))},
				}
				out = append(out, p)
			}
		}
	}

	return behind(c.releaseNamedBy(s, n.id.Namespace), out)
}

func targetOf(port item) string { return cmp.Or(port.text("targetPort"), port.text("port")) }

// targetsOf returns the names and numbers that a Service sends traffic to.
func targetsOf(service *node) []string {
	ports := service.items("spec", "ports")
	out := make([]string, len(ports))
	for i, port := range ports {
		out[i] = targetOf(port)
	}
	return out
}

// chooseName returns the remedy for the name of a port that the pods do not have. It suggests none
// that the Service uses already.
func chooseName(service *node, wrong string, names []string) (remedy, suggestion string) {
	taken := targetsOf(service)
	meant := nearest(wrong, slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.Contains(taken, name)
	}))
	if meant != "" {
		return finding.DidYouMean(meant), meant
	}
	if len(names) == 0 {
		return "name a port of the container, or use its number", ""
	}
	return "use one that it has: " + quoted(names), ""
}

func retarget(numbers []string) string {
	if len(numbers) == 0 {
		return "correct targetPort"
	}
	return "set targetPort to " + strings.Repeat("one of ", min(1, len(numbers)-1)) + quoted(numbers)
}

func onlyJobs(pods []*node) bool {
	return !slices.ContainsFunc(pods, func(n *node) bool { return n.id.Group != "batch" })
}

// ofSidecar reports whether a port belongs to a container that a service mesh injects.
func ofSidecar(port string) bool {
	return strings.HasPrefix(port, "linkerd-") || strings.Contains(port, "envoy") || port == "15020" ||
		port == "15090" ||
		port == "15021"
}

func declaredPorts(pods []*node) []item {
	var out []item
	for _, n := range pods {
		for _, container := range n.pod.Containers() {
			out = append(out, n.items(append(container.Path, "ports")...)...)
		}
	}
	return out
}

func containerPorts(pods []*node) (names, numbers []string) {
	for _, port := range declaredPorts(pods) {
		numbers = append(numbers, port.text("containerPort"))
		if port.text("name") != "" {
			names = append(names, port.text("name"))
		}
	}
	return names, numbers
}

// meantPorts returns the declared ports of some pods that a Service was probably meant to send
// traffic to. A container may listen on a port without declaring it, so that alone is no mistake.
func (c *Cluster) meantPorts(service *node, pods []*node, target string) []string {
	if service.at("spec", "clusterIP") == "None" { // Clients of a headless Service choose the port themselves.
		return nil
	}

	targeted := c.in(service.id.Namespace).targeted()
	var free, configured []string
	reached := false
	for _, n := range pods {
		if c.mentionsPort(n, target) || values.Any(n.pod.Spec, nil, hasPort(target)) {
			return nil
		}

		for _, container := range n.pod.Containers() {
			ports := n.items(append(container.Path, "ports")...)
			if len(ports) == 0 && !container.Init {
				return nil
			}

			for _, port := range ports {
				number := port.text("containerPort")
				if targeted[n.id.String()+" "+number] || targeted[n.id.String()+" "+port.text("name")] {
					reached = true
					continue
				}
				free = append(free, number)
				if references.EditDistance(number, target) == 1 && c.mentionsPort(n, number) {
					configured = append(configured, number)
				}
			}
		}
	}

	if reached { // Only a slip of one digit from a port in the pod's own settings is evidence then.
		return slices.Compact(configured)
	}

	return slices.Compact(free)
}

// mentionsPort reports whether a ConfigMap or Secret that a workload uses has a number in its text.
func (c *Cluster) mentionsPort(workload *node, number string) bool {
	for _, need := range workload.needs {
		if !references.IsConfigMapOrSecret(need.Kind) {
			continue
		}
		for _, settings := range c.written(need.ID) {
			if values.Any(settings.at("data"), nil, hasPort(number)) ||
				values.Any(settings.at("stringData"), nil, hasPort(number)) {
				return true
			}
		}
	}
	return false
}

func hasPort(number string) func(values.Path, any) bool {
	return func(_ values.Path, value any) bool { return hasNumber(references.Text(value), number) }
}

func hasNumber(text, number string) bool {
	isNoDigit := func(r rune) bool { return r < '0' || r > '9' }
	return strings.Contains(text, number) && slices.Contains(strings.FieldsFunc(text, isNoDigit), number)
}

// findTargeted returns each workload with each port that a Service sends traffic to.
func (s *space) findTargeted() map[string]bool {
	out := map[string]bool{}
	for _, service := range s.services.all {
		chosen, known := readSelector(service.Object.Object, false, "spec", "selector")
		if !known || len(chosen.labels) == 0 || service.at("spec", "clusterIP") == "None" {
			continue
		}
		pods := s.pods.find(chosen)
		for _, port := range service.items("spec", "ports") {
			for _, n := range pods[:min(len(pods), maxListed)] {
				out[n.id.String()+" "+targetOf(port)] = true
			}
		}
	}

	return out
}
