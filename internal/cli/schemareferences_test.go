//go:build bridge

package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

func TestAnApplicationCanSkipASchemaThatHelmRefuses(t *testing.T) {
	chart := webChart().with(tree{"web/values.schema.json": `{"$ref": "https://example.com/_definitions.json"}`})

	validating := chart.with(tree{"app.yaml": argoApp("app", "web", "{}")})
	validating.expect(t, "validate .", cli.ExitOK, `warning: .*set helm\.skipSchemaValidation to true.*ChartFault`)

	skipping := chart.with(tree{"app.yaml": argoApp("app", "web", "{skipSchemaValidation: true}")})
	skipping.expect(t, "validate .", cli.ExitOK, "^1 passed, 0 failed, 0 warnings")
}
