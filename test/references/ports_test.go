package references_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

// served returns a Deployment with some ports, and its Service with some.
func served(declared, offered string) string {
	deployment := strings.Replace(changes.Workload("Deployment", "web, namespace: web", "web", "a:1", ""), "'a:1'", "'a:1', ports: ["+declared+"]", 1)
	return deployment + changes.Object("v1", "Service", "web, namespace: web, labels: {app: web}", "spec: {selector: {app: web}, ports: ["+offered+"]}")
}

const (
	clientPort  = "{name: client, containerPort: 11211}"
	metricsPort = "{name: metrics, containerPort: 9150}"
	toClient    = "{name: client, port: 11211, targetPort: client}"
	toMetrics   = "{name: metrics, port: 9150, targetPort: metrics}"
	toBoth      = toClient + ", " + toMetrics
)

func TestAChartMayHaveAnIdlePort(t *testing.T) {
	monitor := changes.Object("monitoring.coreos.com/v1", "ServiceMonitor", "web, namespace: web",
		"spec: {selector: {matchLabels: {app: web}}, endpoints: [{port: metrics}]}")
	chart := func(template string) changes.Files { return changes.ChartInCluster(template, "values: {}") }
	asked := served(clientPort, toClient+", {name: metrics, port: 9150, targetPort: '{{ .Values.port | default `client` }}'}")
	for name, c := range map[string]struct {
		files changes.Files
		want  string
	}{
		"of an exporter that is off": {files: chart(served(clientPort, toBoth))},
		"that is scraped":            {chart(served(clientPort, toBoth) + monitor), "ReferenceMissing"},
		"that a value asks for":      {changes.ChartInCluster(asked, "values: {port: exporter}"), "ReferenceMissing"},
		"under another name":         {chart(served(clientPort+", {name: http-metrics, containerPort: 9150}", toBoth)), "ReferenceMissing"},
		"for the application":        {chart(served(metricsPort, toBoth)), "ReferenceMissing"},
		"that is the only one":       {chart(served(clientPort, toMetrics)), "ReferenceMissing"},
		"by a number":                {files: chart(served("{containerPort: 8080}", "{port: 80}"))},
		"by a number in a manifest":  {files: changes.Manifests(changes.Files{"apps/web.yaml": served("{containerPort: 8080}", "{port: 80}")})},
		"in a manifest":              {changes.Manifests(changes.Files{"apps/web.yaml": served(clientPort, toBoth)}), "ReferenceMissing"},
	} {
		if codes, got := codesOf(t, c.files); codes != c.want {
			t.Errorf("%s: want %q, got %+v", name, c.want, got)
		}
	}
}

func TestAChangeIsEvidenceOfAWrongPort(t *testing.T) {
	for name, c := range map[string]struct {
		objects string
		want    int
	}{
		"the declared port goes":   {served(metricsPort+"<<, {containerPort: 80}|>>", "{port: 80}"), 1},
		"the declared port moves":  {served("{name: metrics, containerPort: <<9150|9151>>}", "{port: 80, targetPort: 9150}"), 1},
		"the target moves":         {served(metricsPort, "{port: 80, targetPort: <<9150|8080>>}"), 1},
		"an undeclared one moves":  {served(metricsPort, "{port: 80, targetPort: <<8081|8080>>}"), 1},
		"an old undeclared port":   {served("{containerPort: 8080}", "{port: <<80|81>>, targetPort: 8081}"), 0},
		"the exporter goes":        {served(clientPort+"<<, "+metricsPort+"|>>", toBoth), 1},
		"a dead port is added":     {served(clientPort, toClient+"<<|, "+toMetrics+">>"), 1},
		"one more undeclared port": {served(metricsPort, "{name: a, port: 80}<<|, {name: b, port: 443}>>"), 0},
		"an old idle port":         {served(clientPort, "{name: client, port: <<1|2>>, targetPort: client}, "+toMetrics), 0},
	} {
		for form, files := range map[string]changes.Files{
			"manifest": changes.Manifests(changes.Files{"apps/web.yaml": c.objects}), "chart": changes.ChartInCluster(c.objects, "values: {}"),
		} {
			if out, _ := changes.Run(t, files.Write(t), "validate"); strings.Count(out, "[ReferenceMissing]") != c.want {
				t.Errorf("%s, as a %s: want %d warnings, got\n%s", name, form, c.want, out)
			}
		}
	}
}
