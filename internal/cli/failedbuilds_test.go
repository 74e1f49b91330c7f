package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The base has renamed the ConfigMap that the overlay prod patches. The folder other is unrelated.
func TestANamedFileReportsTheBuildThatItBreaks(t *testing.T) {
	files := repoFiles{
		"base/kustomization.yaml":  "resources: [a.yaml]",
		"base/a.yaml":              namedConfigMap("renamed"),
		"prod/kustomization.yaml":  "resources: [../base]\npatches: [{path: edit.yaml}]",
		"prod/edit.yaml":           namedConfigMap("old"),
		"other/kustomization.yaml": "resources: [a.yaml]",
		"other/a.yaml":             namedConfigMap("a"),
	}

	brokenInputs := []string{".", "base/a.yaml", "base/kustomization.yaml", "prod/edit.yaml", "prod/kustomization.yaml"}

	tests := []struct{ name, applier string }{
		{name: "applied by Flux", applier: fluxKustomization("prod")},
		{name: "applied by Argo CD", applier: argoApp{name: "prod", path: "prod", helm: "null"}.yaml()},
		{name: "applied by nothing"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files["clusters/one/prod.yaml"] = tt.applier

			for _, input := range brokenInputs {
				files.expectRun(t, "validate "+input, cli.ExitFaults,
					matches("^prod/edit.yaml:1:.*no resource matches"),
				)
			}
			files.expectRun(t, "validate other/a.yaml", cli.ExitOK, doesNotMatch("no resource matches"))
		})
	}
}

// The change removes a claim from db, and breaks the build of db-tools with a duplicate object.
func TestAFailedBuildHidesNoDeletionInAnother(t *testing.T) {
	unchanged := repoFiles{
		"clusters/one/db.yaml":       fluxKustomization("db"),
		"clusters/one/db-tools.yaml": fluxKustomization("db-tools"),
		"db/a.yaml":                  namedConfigMap("db"),
		"db-tools/a.yaml":            namedConfigMap("db-tools"),
	}

	before := unchanged.with(repoFiles{"db/claim.yaml": dataClaim})
	after := unchanged.with(repoFiles{"db-tools/again.yaml": namedConfigMap("db-tools")})

	oldAndNew(before, after).expectRun(t, "validate --base old new", cli.ExitFaults,
		matches("db-tools: .*ManifestInvalid"),
		matches("data.*DataLoss"),
	)
}
