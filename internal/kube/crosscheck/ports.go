package crosscheck

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// This file guesses the purpose of a Service port whose targetPort matches no container port. The guess decides which
// container ports are suggested instead, and whether the broken port matters. A side port is a port for metrics,
// health checks or the like, as opposed to the traffic of the application.

// suitableTargetPorts returns the candidate port numbers that could take the traffic of a Service port.
// For example, a container port named "http-metrics" suits a Service port named "prom", but not a web port.
func (c *Cluster) suitableTargetPorts(port servicePort, candidates []string) []string {
	wantedPurposes := sidePurposes(port.textAt("name"), port.service.id.Name)
	leaderPorts := c.leaderTargetPorts(port.service, port.workloads[0])

	var suitable []string
	for _, containerPort := range containerPorts(port.workloads) {
		number := containerPort.textAt("containerPort")
		isReserved := isMeshSidecarPort(number) || isTargeted(containerPort, leaderPorts)
		if isReserved || !slices.Contains(candidates, number) {
			continue
		}

		purposes := sidePurposes(containerPort.textAt("name"))
		fitsPurpose := len(purposes) == 0 || intersects(purposes, wantedPurposes) || number == port.textAt("port")
		if fitsPurpose && port.mayHaveProtocolOf(containerPort) {
			suitable = append(suitable, number)
		}
	}

	return sortedUnique(suitable)
}

func (p servicePort) mayHaveProtocolOf(containerPort listItem) bool {
	const defaultProtocol = "TCP"

	protocol := cmp.Or(p.textAt("protocol"), defaultProtocol)
	return hasPlaceholder(protocol) || protocol == cmp.Or(containerPort.textAt("protocol"), defaultProtocol)
}

// leaderTargetPorts returns the ports that another Service uses to reach the elected leader of a workload.
// Such a Service has the name of the workload, and selects a label that is set at run time, like "web-leader: true".
func (c *Cluster) leaderTargetPorts(service, workload *node) []string {
	var targets []string
	for _, other := range c.namespace(service.id.Namespace).services.objects {
		if other == service || other.id.Name != workload.id.Name {
			continue
		}

		for key, value := range references.Labels(other.valueAt("spec", "selector")) {
			_, inPodTemplate := workload.labels[key]
			if !inPodTemplate && isElectionLabel(key, value) {
				targets = append(targets, targetPortsOf(other)...)
			}
		}
	}
	return targets
}

// isSpareSidePort reports whether this is a side port that was not meant for any of the declared container ports.
// Charts often list the port of a metrics exporter whether or not they run the exporter.
func (p servicePort) isSpareSidePort() bool {
	purposes := sidePurposes(p.textAt("name"), p.target)
	declared := containerPorts(p.workloads)
	if len(purposes) == 0 || len(declared) == 0 {
		return false
	}

	// A container port may be the intended target if it gets no traffic or has the same purpose.
	targets := targetPortsOf(p.service)
	for _, containerPort := range declared {
		hasSamePurpose := intersects(sidePurposes(containerPort.textAt("name")), purposes)
		if hasSamePurpose || !isTargeted(containerPort, targets) {
			return false
		}
	}
	return true
}

// isOfLeftoverMetricsService reports whether the port belongs to an internal Service such as "web-metrics-service",
// whose pods declare no ports. Operators ship such a Service, and it stays when users remove the metrics proxy.
func (p servicePort) isOfLeftoverMetricsService() bool {
	baseName := strings.TrimSuffix(p.service.id.Name, "-service")
	if !strings.HasSuffix(baseName, "-metrics") {
		return false
	}

	serviceType := p.service.valueAt("spec", "type")
	isInternal := serviceType == nil || serviceType == "ClusterIP"
	return isInternal && len(containerPorts(p.workloads)) == 0
}

// isPortUsed reports whether a Service port is scraped or is the backend of another object.
func (c *Cluster) isPortUsed(port servicePort) bool {
	if port.service.valueAt("metadata", "annotations", "prometheus.io/scrape") == "true" {
		return true
	}
	return slices.ContainsFunc(c.objects, port.isUsedBy)
}

func (p servicePort) isUsedBy(obj *node) bool {
	isMonitor := obj.isKind("ServiceMonitor.monitoring.coreos.com") ||
		obj.isKind("VMServiceScrape.operator.victoriametrics.com")
	if isMonitor {
		return p.mayBeScrapedBy(obj)
	}

	return slices.ContainsFunc(obj.needs, func(need references.Need) bool {
		return need.ID == p.service.id && p.hasNameOrNumber(need.Port.Value)
	})
}

func (p servicePort) mayBeScrapedBy(serviceMonitor *node) bool {
	sel, known := serviceMonitor.labelSelector()
	if known && !sel.matches(p.service.labels) {
		return false
	}

	return slices.ContainsFunc(serviceMonitor.itemsAt("spec", "endpoints"), func(endpoint listItem) bool {
		return p.hasNameOrNumber(endpoint.textAt("port")) || endpoint.textAt("targetPort") == p.target
	})
}

func (p servicePort) hasNameOrNumber(text string) bool {
	if text == "" {
		return false
	}
	return text == p.textAt("name") || text == p.textAt("port")
}

// sidePurposes returns the purposes that the words in the names suggest, such as "metrics" for "prom".
// The result is empty if the names do not suggest a side port.
func sidePurposes(names ...string) []string {
	// The first word of each group names the purpose.
	synonymGroups := [][]string{
		{"metrics", "metric", "prom", "prometheus", "exporter", "monitoring", "telemetry", "stats"},
		{"health", "healthz", "healthcheck", "probe", "probes", "readiness", "liveness"},
		{"debug", "pprof", "profiling"},
		{"admin", "management", "mgmt"},
		{"gossip", "memberlist", "raft"},
	}
	words := references.NewName(strings.Join(names, "-")).Words

	var purposes []string
	for _, synonyms := range synonymGroups {
		if intersects(words, synonyms) {
			purposes = append(purposes, synonyms[0])
		}
	}
	return purposes
}

// isTargeted reports whether the number or the name of a container port is among the target ports.
func isTargeted(containerPort listItem, targets []string) bool {
	return slices.Contains(targets, containerPort.textAt("containerPort")) ||
		slices.Contains(targets, containerPort.textAt("name"))
}

func intersects(a, b []string) bool {
	return slices.ContainsFunc(a, func(word string) bool { return slices.Contains(b, word) })
}
