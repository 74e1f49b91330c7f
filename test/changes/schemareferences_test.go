package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// kubernetesReference is a schema that the CLI can check in full, and that Helm refuses.
const kubernetesReference = `{"properties": {"probe": {
	"$ref": "https://example.com/_definitions.json#/definitions/io.k8s.api.core.v1.Probe"}}}`

// From 2.10.2, Flux refuses a chart whose schema refers to a URL, unless the release skips schema validation.
func TestEnablingASubchartWhoseSchemaHasAnExternalReference(t *testing.T) {
	const (
		skipsOnInstall = "install: {disableSchemaValidation: true}\n  "
		skipsOnUpgrade = "upgrade: {disableSchemaValidation: true}\n  "
		unknownValues  = "valuesFrom: [{kind: Secret, name: site, optional: true}]\n  "
	)
	enablesVault := "values: {vault: {enabled: " + Changed("false", "true") + "}}"

	RunCases(t, []Case{
		{
			Name:         "is an error under the first Flux that refuses it",
			Files:        releaseWithVault("2.10.2", enablesVault),
			WantExitCode: 1,
			WantFindings: []string{"error ChartFault"},
			WantOutput:   "set spec.install.disableSchemaValidation and spec.upgrade.disableSchemaValidation to true",
		},
		{
			Name:         "is a warning under the patch before",
			Files:        releaseWithVault("2.10.1", enablesVault),
			WantFindings: []string{"warning ChartFault"},
			WantOutput:   "subchart vault of chart web 1.0.0 refers to https://example.com/_definitions.json",
		},
		{
			Name:         "is a warning under any Flux 2",
			Files:        releaseWithVault("2.x", enablesVault),
			WantFindings: []string{"warning ChartFault"},
		},
		{
			Name:  "passes with the advised fields",
			Files: releaseWithVault("2.10.2", skipsOnInstall+skipsOnUpgrade+enablesVault),
		},
		{
			Name: "passes with those fields although the document cannot be read",
			Files: releaseWithVault("2.10.2", skipsOnInstall+skipsOnUpgrade+enablesVault).With(Files{
				"charts/web/charts/vault/values.schema.json": `{"$ref": "https://example.com/vault.json"}`,
			}),
		},
		{
			Name:         "is an error if only installs skip validation",
			Files:        releaseWithVault("2.10.2", skipsOnInstall+enablesVault),
			WantExitCode: 1,
			WantFindings: []string{"error ChartFault"},
			WantOutput:   "set spec.upgrade.disableSchemaValidation to true",
		},
		{
			Name:         "is a warning if only upgrades skip validation",
			Files:        releaseWithVault("2.10.2", skipsOnUpgrade+enablesVault),
			WantFindings: []string{"warning ChartFault"},
			WantOutput:   "set spec.install.disableSchemaValidation to true",
		},
		{
			Name:         "is an error if unknown values cannot disable the subchart",
			Files:        releaseWithVault("2.10.2", unknownValues+enablesVault),
			WantExitCode: 1,
			WantFindings: []string{"error ChartFault"},
		},
		{
			Name:         "is a warning if unknown values can disable the subchart",
			Files:        releaseWithVault("2.10.2", unknownValues+Removed("values: {vault: {enabled: false}}")),
			WantFindings: []string{"warning ChartFault"},
		},
	})
}

// The chart stays as it is, and the change upgrades Flux from 2.10.1 to 2.10.2.
func TestAPatchOfFluxThatRefusesARunningChartIsAnError(t *testing.T) {
	instance := Object{
		APIVersion: "fluxcd.controlplane.io/v1",
		Kind:       "FluxInstance",
		Name:       "flux",
		Namespace:  "flux-system",
		Body: "spec: {distribution: {version: " +
			Changed("2.10.1", "2.10.2") + ", registry: example.com/fluxcd}}",
	}.YAML()
	upgradeWithSetting := func(setting string) Files {
		return FluxRelease{Template: ConfigMap{Data: "a: b"}.YAML()}.Files().With(Files{
			".portcullis.yaml":              "version: 1\n" + setting + "\n",
			"clusters/prod/flux.yaml":       instance,
			"charts/web/values.schema.json": kubernetesReference,
		})
	}

	RunCases(t, []Case{
		{
			Name:         "without a setting",
			Files:        upgradeWithSetting(""),
			WantExitCode: 1,
			WantFindings: []string{"error ChartFault"},
		},
		{
			Name:         "if the setting names only the minor",
			Files:        upgradeWithSetting("fluxVersion: '2.10'"),
			WantExitCode: 1,
			WantFindings: []string{"error ChartFault"},
		},
		{
			Name:  "unless the setting names an earlier patch",
			Files: upgradeWithSetting("fluxVersion: 2.10.1"),
		},
	})
}

// releaseWithVault returns a release of a chart whose optional subchart vault has the schema kubernetesReference.
func releaseWithVault(fluxVersion, spec string) Files {
	return FluxRelease{Template: ConfigMap{Data: "a: b"}.YAML(), Spec: spec}.Files().With(Files{
		".portcullis.yaml": "version: 1\nfluxVersion: '" + fluxVersion + "'\n",
		"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n" +
			"dependencies: [{name: vault, version: 1.0.0, condition: vault.enabled}]\n",
		"charts/web/charts/vault/Chart.yaml":         "apiVersion: v2\nname: vault\nversion: 1.0.0\n",
		"charts/web/charts/vault/values.schema.json": kubernetesReference,
	})
}
