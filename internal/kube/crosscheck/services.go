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

// maxWorkloadsPerService limits for how many of a Service's workloads the targeted ports are recorded.
const maxWorkloadsPerService = 5

// servicePort is an entry in spec.ports of a Service, with the workloads that should receive its traffic.
type servicePort struct {
	listItem
	service *node
	// target is the name or number of the container port that the traffic is sent to.
	target string
	// workloads are selected by the Service. There is at least one.
	workloads []*node
}

// checkService reports a Service that selects no pods, or sends traffic to a port that its pods do not have.
func (c *Cluster) checkService(service *node) []Problem {
	if !service.isKind("Service") || service.valueAt("spec", "type") == "ExternalName" {
		return nil
	}

	sel, ok := service.serviceSelector()
	if !ok {
		return nil
	}

	workloads := c.namespace(service.id.Namespace).workloads
	selected := workloads.find(sel)
	if len(selected) == 0 {
		return c.explainUnmatchedSelector(service, sel, workloads.objects, "pod", "the Service has no endpoints")
	}

	problems := c.checkTargetPorts(service, selected)
	if len(problems) == 0 {
		return nil
	}

	// A release that was not rendered may have further pods with these ports.
	return withGap(problems, c.findSelectedRelease(sel, service.id.Namespace))
}

// checkTargetPorts compares the target ports of a Service with the container ports of the selected workloads.
func (c *Cluster) checkTargetPorts(service *node, workloads []*node) []Problem {
	names, numbers := containerPortNamesAndNumbers(workloads)
	if slices.ContainsFunc(slices.Concat(names, numbers), hasPlaceholder) || areAllJobs(workloads) {
		return nil
	}

	var problems []Problem
	for _, item := range service.itemsAt("spec", "ports") {
		target := targetPortOf(item)
		if hasPlaceholder(target) || isMeshSidecarPort(target) || len(problems) >= maxProblems {
			continue
		}

		port := servicePort{listItem: item, service: service, target: target, workloads: workloads}
		switch {
		case !isNumber(target) && !slices.Contains(names, target):
			problems = append(problems, c.explainUnknownPortName(port, names))
		case isNumber(target) && !slices.Contains(numbers, target):
			problems = append(problems, c.explainUndeclaredPortNumber(port)...)
		}
	}
	return problems
}

// explainUnknownPortName reports a named targetPort that no container declares. Such a port gets no endpoints.
func (c *Cluster) explainUnknownPortName(port servicePort, declaredNames []string) Problem {
	problem := port.newProblem()
	problem.Rule = fmt.Sprintf("names port %q, which no container of %s has, so this port has no endpoints",
		port.target, port.workloads[0])
	problem.Remedy, problem.Suggestion = port.suggestTargetName(declaredNames)

	switch {
	case c.isPortUsed(port):
		problem.IsPortUsed = true
	case port.isOfLeftoverMetricsService():
		problem.IsUnusedSidePort = true
		problem.Unproven = true
	case port.isSpareSidePort():
		problem.IsUnusedSidePort = true
	}
	return problem
}

// explainUndeclaredPortNumber reports a numeric targetPort that no container declares, if another port was probably
// meant. The problem is unproven, because a program can listen on a port without declaring it.
func (c *Cluster) explainUndeclaredPortNumber(port servicePort) []Problem {
	candidates := c.findIntendedPorts(port)
	if len(candidates) == 0 {
		return nil
	}

	problem := port.newProblem()
	problem.Unproven = true
	problem.Rule = fmt.Sprintf("sends traffic to port %s, which no container of %s declares",
		port.target, port.workloads[0])
	problem.Fixes = []finding.Fix{
		{When: "if the program listens there", Do: "declare it as containerPort"},
		{When: "otherwise", Do: targetPortAdvice(c.suitableTargetPorts(port, candidates))},
	}
	return []Problem{problem}
}

// newProblem returns a problem without a message, at the field that sets the target port.
func (p servicePort) newProblem() Problem {
	field := "targetPort"
	if p.textAt(field) == "" {
		field = "port"
	}

	return Problem{
		Code:    finding.ReferenceMissing,
		Path:    p.pathTo(field),
		Subject: "port " + p.target,
		Other:   p.workloads[0].Unstructured,
	}
}

// suggestTargetName returns the remedy for an unknown port name. A name that the Service already targets is not
// suggested as a correction: "https" is no typo of "http" if the Service has both.
func (p servicePort) suggestTargetName(declaredNames []string) (remedy, suggestion string) {
	targets := targetPortsOf(p.service)
	unusedNames := slices.DeleteFunc(slices.Clone(declaredNames), func(name string) bool {
		return slices.Contains(targets, name)
	})

	if closest := closestName(p.target, unusedNames); closest != "" {
		return finding.DidYouMean(closest), closest
	}
	return listAvailableNames(declaredNames, "name a port of the container, or use its number"), ""
}

func targetPortAdvice(numbers []string) string {
	switch len(numbers) {
	case 0:
		return "correct targetPort"
	case 1:
		return "set targetPort to " + quoteNames(numbers...)
	default:
		return "set targetPort to one of " + quoteNames(numbers...)
	}
}

// findIntendedPorts returns the container ports that an undeclared target was probably meant to be.
// For example, a Service targets port 80 while its pods declare only 8080, which no Service targets.
func (c *Cluster) findIntendedPorts(port servicePort) []string {
	// Clients of a headless Service choose the port themselves.
	if isHeadless(port.service) {
		return nil
	}

	targeted := c.namespace(port.service.id.Namespace).targetedPorts()
	getsTraffic := false
	var untargeted, likelyTypos []string

	for _, workload := range port.workloads {
		if c.mayListenOn(workload, port.target) {
			return nil
		}

		for _, containerPort := range containerPorts([]*node{workload}) {
			number := containerPort.textAt("containerPort")
			name := containerPort.textAt("name")
			if targeted[workloadPortKey(workload, number)] || targeted[workloadPortKey(workload, name)] {
				getsTraffic = true
				continue
			}

			untargeted = append(untargeted, number)
			if references.EditDistance(number, port.target) == 1 && c.configMentionsPort(workload, number) {
				likelyTypos = append(likelyTypos, number)
			}
		}
	}

	// If the pods get traffic on another port, only a typo of a configured port counts, such as 8153 for 8155.
	if getsTraffic {
		return likelyTypos
	}
	return untargeted
}

// mayListenOn reports whether a workload plausibly listens on a port that it does not declare.
// Either its configuration mentions the number, or one of its containers declares no ports at all.
func (c *Cluster) mayListenOn(workload *node, number string) bool {
	if c.configMentionsPort(workload, number) || containsNumber(workload.pod.Spec, number) {
		return true
	}

	return slices.ContainsFunc(workload.pod.Containers(), func(container references.Container) bool {
		return !container.Init && len(workload.portsOf(container)) == 0
	})
}

// configMentionsPort reports whether a port number occurs in a ConfigMap or Secret that a workload uses.
func (c *Cluster) configMentionsPort(workload *node, number string) bool {
	for _, need := range workload.needs {
		if !references.IsConfigMapOrSecret(need.Kind) {
			continue
		}

		for _, config := range c.findManifests(need.ID) {
			if containsNumber(config.valueAt("data"), number) || containsNumber(config.valueAt("stringData"), number) {
				return true
			}
		}
	}
	return false
}

// containsNumber reports whether a value below root has the whole number: "listen :8153" has 8153, but not 81.
func containsNumber(root any, number string) bool {
	isNotDigit := func(r rune) bool { return r < '0' || r > '9' }

	return values.Any(root, nil, func(_ values.Path, value any) bool {
		text := references.ScalarText(value)
		return strings.Contains(text, number) && slices.Contains(strings.FieldsFunc(text, isNotDigit), number)
	})
}

// findTargetedPorts returns the workloadPortKey of each port to which a Service of the namespace sends traffic.
func (ns *namespaceIndex) findTargetedPorts() map[string]bool {
	targeted := map[string]bool{}
	for _, service := range ns.services.objects {
		sel, ok := service.serviceSelector()
		if !ok || isHeadless(service) {
			continue
		}

		workloads := firstN(ns.workloads.find(sel), maxWorkloadsPerService)
		for _, target := range targetPortsOf(service) {
			for _, workload := range workloads {
				targeted[workloadPortKey(workload, target)] = true
			}
		}
	}
	return targeted
}

func workloadPortKey(workload *node, port string) string { return workload.id.String() + " " + port }

// targetPortOf returns the targetPort of a Service port, which defaults to the port itself.
func targetPortOf(port listItem) string {
	return cmp.Or(port.textAt("targetPort"), port.textAt("port"))
}

// targetPortsOf returns the port names and numbers that a Service sends traffic to.
func targetPortsOf(service *node) []string {
	ports := service.itemsAt("spec", "ports")

	targets := make([]string, len(ports))
	for i, port := range ports {
		targets[i] = targetPortOf(port)
	}
	return targets
}

// containerPorts returns the ports that the containers and init containers of the workloads declare.
func containerPorts(workloads []*node) []listItem {
	var ports []listItem
	for _, workload := range workloads {
		for _, container := range workload.pod.Containers() {
			ports = append(ports, workload.portsOf(container)...)
		}
	}
	return ports
}

func (n *node) portsOf(container references.Container) []listItem {
	return n.itemsAt(joinPath(container.Path, "ports")...)
}

func containerPortNamesAndNumbers(workloads []*node) (names, numbers []string) {
	for _, port := range containerPorts(workloads) {
		numbers = append(numbers, port.textAt("containerPort"))
		if name := port.textAt("name"); name != "" {
			names = append(names, name)
		}
	}
	return names, numbers
}

// isMeshSidecarPort reports whether a port belongs to a container that a service mesh injects at run time.
func isMeshSidecarPort(port string) bool {
	isIstioPort := port == "15020" || port == "15021" || port == "15090"
	return isIstioPort || strings.HasPrefix(port, "linkerd-") || strings.Contains(port, "envoy")
}

func isHeadless(service *node) bool { return service.valueAt("spec", "clusterIP") == "None" }

func areAllJobs(workloads []*node) bool {
	for _, workload := range workloads {
		if !workload.isJobOrCronJob() {
			return false
		}
	}
	return true
}
