package changes

import (
	"cmp"
	"strings"
	"testing"
)

// kubernetesReference is a schema that the CLI can check in full, and that Helm refuses.
const kubernetesReference = `{"properties": {"probe": {
	"$ref": "https://example.com/_definitions.json#/definitions/io.k8s.api.core.v1.Probe"}}}`

func TestAChangeThatEnablesASchemaWithAnExternalReference(t *testing.T) {
	const (
		skipsOnInstall = "install: {disableSchemaValidation: true}\n  "
		skipsOnUpgrade = "upgrade: {disableSchemaValidation: true}\n  "
		unknownValues  = "valuesFrom: [{kind: Secret, name: site, optional: true}]\n  "
		enablesVault   = "values: {vault: {enabled: <<false|true>>}}"
	)
	tests := []struct {
		name         string
		flux         string
		spec         string
		schema       string
		wantFindings string
		wantText     string
	}{
		{
			name: "is an error under the first Flux that refuses it", flux: "2.10.2", spec: enablesVault,
			wantFindings: "error ChartFault",
			wantText:     "set spec.install.disableSchemaValidation and spec.upgrade.disableSchemaValidation to true",
		},
		{
			name: "is a warning under the patch before", flux: "2.10.1", spec: enablesVault,
			wantFindings: "warning ChartFault",
			wantText:     "subchart vault of chart web 1.0.0 refers to https://example.com/_definitions.json",
		},
		{name: "is a warning under any Flux 2", flux: "2.x", spec: enablesVault, wantFindings: "warning ChartFault"},
		{name: "passes with the advised fields", flux: "2.10.2", spec: skipsOnInstall + skipsOnUpgrade + enablesVault},
		{
			name: "passes with those fields although the document cannot be read", flux: "2.10.2",
			spec:   skipsOnInstall + skipsOnUpgrade + enablesVault,
			schema: `{"$ref": "https://example.com/vault.json"}`,
		},
		{
			name: "is an error if only installs skip validation", flux: "2.10.2", spec: skipsOnInstall + enablesVault,
			wantFindings: "error ChartFault",
			wantText:     "set spec.upgrade.disableSchemaValidation to true",
		},
		{
			name: "is a warning if only upgrades skip validation", flux: "2.10.2", spec: skipsOnUpgrade + enablesVault,
			wantFindings: "warning ChartFault",
			wantText:     "set spec.install.disableSchemaValidation to true",
		},
		{
			name: "is an error if unknown values cannot disable the subchart", flux: "2.10.2",
			spec:         unknownValues + enablesVault,
			wantFindings: "error ChartFault",
		},
		{
			name: "is a warning if unknown values can disable the subchart", flux: "2.10.2",
			spec:         unknownValues + "<<values: {vault: {enabled: false}}|>>",
			wantFindings: "warning ChartFault",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := Flux(ConfigMap("a: b"), tt.spec).With(Files{
				".portcullis.yaml": "version: 1\nfluxVersion: '" + tt.flux + "'\n",
				"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n" +
					"dependencies: [{name: vault, version: 1.0.0, condition: vault.enabled}]\n",
				"charts/web/charts/vault/Chart.yaml":         "apiVersion: v2\nname: vault\nversion: 1.0.0\n",
				"charts/web/charts/vault/values.schema.json": cmp.Or(tt.schema, kubernetesReference),
			})

			out, code := Run(t, files.Write(t), "validate")

			if got := Findings(out); got != tt.wantFindings {
				t.Errorf("findings = %q, want %q:\n%s", got, tt.wantFindings, out)
			}
			if want := strings.Count(tt.wantFindings, "error"); code != want {
				t.Errorf("exit code = %d, want %d:\n%s", code, want, out)
			}
			if !strings.Contains(out, tt.wantText) {
				t.Errorf("the output lacks %q:\n%s", tt.wantText, out)
			}
		})
	}
}

func TestAPatchOfFluxThatRefusesARunningChartIsAnError(t *testing.T) {
	instance := Object("fluxcd.controlplane.io/v1", "FluxInstance", "flux, namespace: flux-system",
		"spec: {distribution: {version: <<2.10.1|2.10.2>>, registry: example.com/fluxcd}}")

	tests := []struct {
		name         string
		setting      string
		wantFindings string
	}{
		{name: "without a setting", wantFindings: "error ChartFault"},
		{name: "if the setting names only the minor", setting: "fluxVersion: '2.10'", wantFindings: "error ChartFault"},
		{name: "unless the setting names an earlier patch", setting: "fluxVersion: 2.10.1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := Flux(ConfigMap("a: b"), "").With(Files{
				".portcullis.yaml":              "version: 1\n" + tt.setting + "\n",
				"clusters/prod/flux.yaml":       instance,
				"charts/web/values.schema.json": kubernetesReference,
			})

			out, _ := Run(t, files.Write(t), "validate")

			if got := Findings(out); got != tt.wantFindings {
				t.Errorf("findings = %q, want %q:\n%s", got, tt.wantFindings, out)
			}
		})
	}
}
