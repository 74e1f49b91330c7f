package crosscheck

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// sidePurposes returns what some names say that a port is for, other than the traffic of the application.
func sidePurposes(names ...string) []string {
	words := references.NewName(strings.Join(names, "-")).Words
	var out []string
	for _, synonyms := range [][]string{
		{"metrics", "metric", "prom", "prometheus", "exporter", "monitoring", "telemetry", "stats"},
		{"health", "healthz", "healthcheck", "probe", "probes", "readiness", "liveness"},
		{"debug", "pprof", "profiling"},
		{"admin", "management", "mgmt"},
		{"gossip", "memberlist", "raft"},
	} {
		if overlap(words, synonyms) {
			out = append(out, synonyms[0])
		}
	}

	return out
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(word string) bool { return slices.Contains(b, word) })
}

// isAmong reports whether a port of a container is one of some targets.
func isAmong(declared item, targets []string) bool {
	return overlap([]string{declared.text("containerPort"), declared.text("name")}, targets)
}

// fittingPorts returns those of some declared numbers that could take the traffic of a port of a Service.
func (c *Cluster) fittingPorts(service *node, port item, pods []*node, numbers []string) []string {
	wanted := sidePurposes(port.text("name"), service.id.Name)
	taken := c.targetsAfterElection(service, pods)
	var out []string
	for _, declared := range declaredPorts(pods) {
		name := declared.text("name")
		number := declared.text("containerPort")
		purposes := sidePurposes(name)
		samePurpose := len(purposes) == 0 || overlap(purposes, wanted) || number == port.text("port")
		sameProtocol := cmp.Or(declared.text("protocol"), "TCP") == cmp.Or(port.text("protocol"), "TCP") ||
			unknown(port.text("protocol"))
		if slices.Contains(numbers, number) && samePurpose && sameProtocol && !ofSidecar(number) &&
			!isAmong(declared, taken) {
			out = append(out, number)
		}
	}

	return slices.Compact(slices.Sorted(slices.Values(out)))
}

// targetsAfterElection returns the targets of the other Services that are named like a workload,
// and select a label that its pods set later.
func (c *Cluster) targetsAfterElection(service *node, pods []*node) []string {
	var out []string
	for _, other := range c.in(service.id.Namespace).services.all {
		if other == service || other.id.Name != pods[0].id.Name {
			continue
		}
		for key, value := range references.Labels(other.at("spec", "selector")) {
			if _, written := pods[0].labels[key]; !written && setAtRunTime(key, value) {
				out = append(out, targetsOf(other)...)
			}
		}
	}
	return out
}

// isIdle reports whether a port of a Service without endpoints has a side purpose that nothing asks
// for, while the Service reaches every port that the pods do declare. Charts list the port of an
// exporter whether or not they run it.
func (c *Cluster) isIdle(service *node, port item, pods []*node) bool {
	purposes := sidePurposes(port.text("name"), targetOf(port))
	targets := targetsOf(service)
	declared := declaredPorts(pods)
	mayBeMeant := func(other item) bool {
		return !isAmong(other, targets) || overlap(sidePurposes(other.text("name")), purposes)
	}
	if len(purposes) == 0 || len(declared) == 0 || slices.ContainsFunc(declared, mayBeMeant) {
		return false
	}
	return !c.isUsed(service, port)
}

// isUnusedForMetrics reports whether a Service is named for metrics, nothing scrapes its port, and
// the pods declare no port. Operators bring such a Service, which stays when people remove the
// proxy in front of their metrics.
func (c *Cluster) isUnusedForMetrics(service *node, port item, pods []*node) bool {
	named := strings.HasSuffix(strings.TrimSuffix(service.id.Name, "-service"), "-metrics")
	internal := service.at("spec", "type") == nil || service.at("spec", "type") == "ClusterIP"
	return named && internal && len(declaredPorts(pods)) == 0 && !c.isUsed(service, port)
}

func (c *Cluster) isUsed(service *node, port item) bool {
	annotated := service.at("metadata", "annotations", "prometheus.io/scrape") == "true"
	return annotated || slices.ContainsFunc(c.all, func(n *node) bool { return n.usesPort(service, port) })
}

// usesPort reports whether an object routes to a port of a Service, or scrapes it.
func (n *node) usesPort(service *node, port item) bool {
	isPort := func(text string) bool { return text != "" && (text == port.text("name") || text == port.text("port")) }
	if !n.is("ServiceMonitor.monitoring.coreos.com") && !n.is("VMServiceScrape.operator.victoriametrics.com") {
		return slices.ContainsFunc(n.needs, func(need references.Need) bool {
			return need.ID == service.id && isPort(need.Port.Value)
		})
	}
	s, known := readSelector(n.Object.Object, true, "spec", "selector")
	maySelect := !known || s.matches(service.labels)
	return maySelect && slices.ContainsFunc(n.items("spec", "endpoints"), func(endpoint item) bool {
		return isPort(endpoint.text("port")) || endpoint.text("targetPort") == targetOf(port)
	})
}
