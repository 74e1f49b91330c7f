package references_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The template reads only name and hosts, so any other value of the release has no effect.
func TestAnUnusedKeyIsReportedUnlessItIsEmpty(t *testing.T) {
	const chartDefaults = "{name: web, hosts: [a], contact: '', policy: Never}"
	const template = "name: '{{ .Values.name }}', hosts: '{{ join \",\" .Values.hosts }}'"

	tests := []struct {
		name      string
		values    string
		wantCodes []string
	}{
		{name: "accepts an empty list", values: "volumes: []", wantCodes: noFindings},
		{name: "accepts an empty map", values: "volumes: {}", wantCodes: noFindings},
		{name: "reports a list with an item", values: "volumes: [a]", wantCodes: []string{"UnknownValue"}},
		{
			name:      "reports an empty list under a misspelt key",
			values:    "host: []",
			wantCodes: []string{"UnknownValue"},
		},
		{
			name:      "reports an unread key whose default is empty",
			values:    "contact: team",
			wantCodes: []string{"UnknownValue"},
		},
		{
			name:      "reports an unread key that has a default",
			values:    "policy: Always",
			wantCodes: []string{"UnknownValue"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := FluxRelease{
				Template:      ConfigMap{Data: template}.YAML(),
				Spec:          "values: {" + tt.values + "}",
				WithNamespace: true,
			}.Files()
			files["charts/web/values.yaml"] = chartDefaults

			got := validateRepository(t, files)

			got.expectFindings(t, tt.wantCodes...)
		})
	}
}

// The chart pin does not read the key replicas of its own values.yaml, but the chart web would.
// pin only wraps web as a dependency. An Application installs web directly.
func TestAKeyIsNotUnusedIfAnotherChartReadsItsFile(t *testing.T) {
	tests := []struct {
		name      string
		helm      string
		wantCodes []string
	}{
		{name: "accepts it if web gets that file", helm: "{valueFiles: [/pin/values.yaml]}", wantCodes: noFindings},
		{name: "reports it otherwise", helm: "{}", wantCodes: []string{"UnknownValue"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := WebChart(ConfigMap{Data: "a: '{{ .Values.replicas }}'"}.YAML()).With(Files{
				"root.yaml":       Application{Name: "web", Path: "charts/web", Source: "helm: " + tt.helm}.YAML(),
				"pin/values.yaml": "replicas: 2\n",
				"pin/Chart.yaml": `apiVersion: v2
name: pin
version: 1.0.0
dependencies: [{name: web, version: 1.0.0, repository: 'file://../charts/web'}]
`,
			})

			got := validateRepository(t, files)

			got.expectFindings(t, tt.wantCodes...)
		})
	}
}
