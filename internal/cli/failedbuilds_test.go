package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The base has renamed the ConfigMap that the overlay prod patches. The folder other is unrelated.
// Naming any input of prod reports the patch that has lost its target.
func TestANamedFileReportsTheBuildThatItBreaks(t *testing.T) {
	files := repoFiles{
		"base/kustomization.yaml":  "resources: [a.yaml]",
		"base/a.yaml":              configMapWithoutNamespace("renamed"),
		"prod/kustomization.yaml":  "resources: [../base]\npatches: [{path: edit.yaml}]",
		"prod/edit.yaml":           configMapWithoutNamespace("old"),
		"other/kustomization.yaml": "resources: [a.yaml]",
		"other/a.yaml":             configMapWithoutNamespace("a"),
	}

	inputsOfBrokenBuild := []string{
		".",
		"base/a.yaml",
		"base/kustomization.yaml",
		"prod/edit.yaml",
		"prod/kustomization.yaml",
	}

	tests := []struct{ name, applier string }{
		{name: "applied by Flux", applier: fluxKustomization("prod")},
		{name: "applied by Argo CD", applier: argoApp{name: "prod", path: "prod", helm: "null"}.yaml()},
		{name: "applied by nothing"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files["clusters/one/prod.yaml"] = tt.applier

			for _, input := range inputsOfBrokenBuild {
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
		"db/a.yaml":                  configMapWithoutNamespace("db"),
		"db-tools/a.yaml":            configMapWithoutNamespace("db-tools"),
	}

	before := unchanged.with(repoFiles{"db/claim.yaml": volumeClaimYAML})
	after := unchanged.with(repoFiles{"db-tools/again.yaml": configMapWithoutNamespace("db-tools")})

	oldAndNew(before, after).expectRun(t, "validate --base old new", cli.ExitFaults,
		matches("db-tools: .*ManifestInvalid"),
		matches("data.*DataLoss"),
	)
}
