package changes_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// One commit adds the key banner to a chart in Git and sets a key, but keeps the version.
func TestAValueForAnEditedChartIsAdvisedANewVersion(t *testing.T) {
	setting := func(key string) Files {
		data := "title: '{{ .Values.title }}'" + Added(", banner: '{{ .Values.banner }}'")
		template := ConfigMap{Name: "web", Data: data}
		release := HelmRelease{Name: "web", Spec: "values: {title: Shop" + Added(", "+key+": Closed") + "}"}
		withDefaultStrategy := strings.Replace(release.YAML(), "reconcileStrategy: Revision, ", "", 1)

		return prodClusterApplying("---\n" + withDefaultStrategy).With(WebChart(template.YAML())).With(Files{
			"charts/web/values.yaml": "title: Web\n" + Added("banner: none\n"),
		})
	}
	const schemaFile = "charts/web/values.schema.json"
	const schemaWithoutFooter = `{"additionalProperties": false, "properties": {"title": {}, "banner": {}}}`
	closedSchema := Files{
		schemaFile: `{"additionalProperties": false, "properties": {"title": {}` +
			Added(`, "banner": {}`) + "}}",
	}
	newVersion := Files{
		"charts/web/Chart.yaml": "{apiVersion: v2, name: web, version: " + Changed("1.0.0", "1.1.0") + "}",
	}

	RunCases(t, []Case{
		{
			Name:         "advises the version for a key that only the edited chart reads",
			Files:        setting("banner"),
			WantFindings: []string{"warning ChartNotDeployed", "warning UnknownValue"},
			WantMatch:    `banner: .*raise the version in Chart.yaml.*\[UnknownValue\]`,
			WantNoMatch:  "remove this key",
		},
		{
			Name:  "accepts the key once the version is raised",
			Files: setting("banner").With(newVersion),
		},
		{
			Name:         "advises the version for a key that the deployed schema refuses",
			Files:        setting("banner").With(closedSchema),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"warning ChartNotDeployed", "error SchemaViolation"},
			WantMatch:    `banner: .*raise the version in Chart.yaml.*\[SchemaViolation\]`,
			WantNoMatch:  "remove this key",
		},
		{
			Name:  "accepts the key with the new schema once the version is raised",
			Files: setting("banner").With(closedSchema).With(newVersion),
		},
		{
			Name:         "keeps the advice for a key that only the edited schema refuses",
			Files:        setting("footer").With(Files{schemaFile: Added(schemaWithoutFooter)}),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"warning ChartNotDeployed", "error SchemaViolation", "warning UnknownValue"},
			WantNoMatch:  "accepts this",
		},
		{
			Name:         "keeps the advice for a key that neither chart reads",
			Files:        setting("footer"),
			WantFindings: []string{"warning ChartNotDeployed", "warning UnknownValue"},
			WantMatch:    `footer: .*remove this key`,
			WantNoMatch:  "accepts this",
		},
	})
}
