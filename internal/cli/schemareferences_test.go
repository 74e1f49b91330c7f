//go:build bridge

package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The chart's schema refers to a URL. The warning advises skipSchemaValidation, and following that advice removes it.
func TestAnApplicationCanSkipASchemaThatHelmRefuses(t *testing.T) {
	chart := webChart().with(repoFiles{"web/values.schema.json": `{"$ref": "https://example.com/_definitions.json"}`})

	validating := chart.with(repoFiles{"app.yaml": argoApp{name: "app"}.yaml()})
	validating.expectRun(t, "validate .", cli.ExitOK,
		matches(`warning: .*set helm\.skipSchemaValidation to true.*ChartFault`),
	)

	skipping := chart.with(repoFiles{"app.yaml": argoApp{name: "app", helm: "{skipSchemaValidation: true}"}.yaml()})
	skipping.expectRun(t, "validate .", cli.ExitOK, matches("^1 passed, 0 failed, 0 warnings"))
}
