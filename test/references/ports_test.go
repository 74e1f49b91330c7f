package references_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const (
	// Ports of a container: that of the application, and that of its metrics exporter.
	clientPort  = "{name: client, containerPort: 11211}"
	metricsPort = "{name: metrics, containerPort: 9150}"

	// Ports of a Service that target them by name.
	toClient  = "{name: client, port: 11211, targetPort: client}"
	toMetrics = "{name: metrics, port: 9150, targetPort: metrics}"
	toBoth    = toClient + ", " + toMetrics
)

// Charts often keep the Service's port of an exporter that is turned off, and a pod may listen on a number that it
// does not declare. Any other port without a target is reported.
func TestAServicePortWithoutAContainerPort(t *testing.T) {
	monitor := Object{
		APIVersion: "monitoring.coreos.com/v1",
		Kind:       "ServiceMonitor",
		Name:       "web",
		Namespace:  "web",
		Body:       "spec: {selector: {matchLabels: {app: web}}, endpoints: [{port: metrics}]}",
	}.YAML()
	const toValue = "{name: metrics, port: 9150, targetPort: '{{ .Values.port | default `client` }}'}"
	targetFromValue := ports{container: clientPort, service: toClient + ", " + toValue}.YAML()

	tests := []struct {
		name      string
		files     Files
		wantCodes []string
	}{
		{
			name:      "accepts a chart's port for an exporter that is off",
			files:     inChart(ports{container: clientPort, service: toBoth}.YAML()),
			wantCodes: noFindings,
		},
		{
			name:      "reports it if a ServiceMonitor scrapes it",
			files:     inChart(ports{container: clientPort, service: toBoth}.YAML() + monitor),
			wantCodes: []string{"ReferenceMissing"},
		},
		{
			name: "reports it if a value names the target",
			files: FluxRelease{
				Template:      targetFromValue,
				Spec:          "values: {port: exporter}",
				WithNamespace: true,
			}.Files(),
			wantCodes: []string{"ReferenceMissing"},
		},
		{
			name: "reports it if the container has it under another name",
			files: inChart(ports{
				container: clientPort + ", {name: http-metrics, containerPort: 9150}",
				service:   toBoth,
			}.YAML()),
			wantCodes: []string{"ReferenceMissing"},
		},
		{
			name:      "reports the port of the application",
			files:     inChart(ports{container: metricsPort, service: toBoth}.YAML()),
			wantCodes: []string{"ReferenceMissing"},
		},
		{
			name:      "reports the only port",
			files:     inChart(ports{container: clientPort, service: toMetrics}.YAML()),
			wantCodes: []string{"ReferenceMissing"},
		},
		{
			name:      "accepts an undeclared number in a chart",
			files:     inChart(ports{container: "{containerPort: 8080}", service: "{port: 80}"}.YAML()),
			wantCodes: noFindings,
		},
		{
			name:      "accepts an undeclared number in a manifest",
			files:     inManifest(ports{container: "{containerPort: 8080}", service: "{port: 80}"}.YAML()),
			wantCodes: noFindings,
		},
		{
			name:      "reports the exporter's port in a manifest",
			files:     inManifest(ports{container: clientPort, service: toBoth}.YAML()),
			wantCodes: []string{"ReferenceMissing"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := validateRepository(t, tt.files)

			got.expectFindings(t, tt.wantCodes...)
		})
	}
}

// A port without a target is reported if the change causes it, in a manifest and in a chart alike.
func TestAChangeIsEvidenceOfAWrongPort(t *testing.T) {
	tests := []struct {
		name         string
		objects      string
		wantFindings []string
	}{
		{
			name: "reports a removed container port",
			objects: ports{
				container: metricsPort + Removed(", {containerPort: 80}"),
				service:   "{port: 80}",
			}.YAML(),
			wantFindings: []string{"warning ReferenceMissing"},
		},
		{
			name: "reports a changed container port",
			objects: ports{
				container: "{name: metrics, containerPort: " + Changed("9150", "9151") + "}",
				service:   "{port: 80, targetPort: 9150}",
			}.YAML(),
			wantFindings: []string{"warning ReferenceMissing"},
		},
		{
			name: "reports a changed target",
			objects: ports{
				container: metricsPort,
				service:   "{port: 80, targetPort: " + Changed("9150", "8080") + "}",
			}.YAML(),
			wantFindings: []string{"warning ReferenceMissing"},
		},
		{
			name: "reports a changed target that was undeclared before",
			objects: ports{
				container: metricsPort,
				service:   "{port: 80, targetPort: " + Changed("8081", "8080") + "}",
			}.YAML(),
			wantFindings: []string{"warning ReferenceMissing"},
		},
		{
			name: "accepts an unchanged undeclared target",
			objects: ports{
				container: "{containerPort: 8080}",
				service:   "{port: " + Changed("80", "81") + ", targetPort: 8081}",
			}.YAML(),
			wantFindings: noFindings,
		},
		{
			name:         "reports a removed exporter",
			objects:      ports{container: clientPort + Removed(", "+metricsPort), service: toBoth}.YAML(),
			wantFindings: []string{"warning ReferenceMissing"},
		},
		{
			name:         "reports a new port with an unknown target name",
			objects:      ports{container: clientPort, service: toClient + Added(", "+toMetrics)}.YAML(),
			wantFindings: []string{"warning ReferenceMissing"},
		},
		{
			name: "accepts one more undeclared number",
			objects: ports{
				container: metricsPort,
				service:   "{name: a, port: 80}" + Added(", {name: b, port: 443}"),
			}.YAML(),
			wantFindings: noFindings,
		},
		{
			name: "accepts an unchanged port of an exporter that is off",
			objects: ports{
				container: clientPort,
				service:   "{name: client, port: " + Changed("1", "2") + ", targetPort: client}, " + toMetrics,
			}.YAML(),
			wantFindings: noFindings,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			RunCases(t, []Case{
				{Name: "in a manifest", Files: inManifest(tt.objects), WantFindings: tt.wantFindings},
				{Name: "in a chart", Files: inChart(tt.objects), WantFindings: tt.wantFindings},
			})
		})
	}
}

// ports describes a Deployment and its Service by the items of their lists of ports.
type ports struct{ container, service string }

func (p ports) YAML() string {
	deployment := Workload{Kind: "Deployment", Name: "web", Namespace: "web", AppLabel: "web", Image: "a:1"}.YAML()
	service := Object{
		Kind:      "Service",
		Name:      "web",
		Namespace: "web",
		Metadata:  "labels: {app: web}",
		Body:      "spec: {selector: {app: web}, ports: [" + p.service + "]}",
	}
	// Workload has no field for ports, so they are inserted after the image of its container.
	return strings.Replace(deployment, "'a:1'", "'a:1', ports: ["+p.container+"]", 1) + service.YAML()
}

// inChart returns a cluster that installs the objects with a chart.
func inChart(objects string) Files {
	return FluxRelease{Template: objects, Spec: "values: {}", WithNamespace: true}.Files()
}

// inManifest returns a cluster that applies the objects as they are.
func inManifest(objects string) Files {
	return FluxCluster(Files{"apps/web.yaml": objects})
}
