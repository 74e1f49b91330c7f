package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The cluster e2e applies a file with ${role}, and does not set it. Flux 2.8 leaves it empty, and 2.9 fails. The
// one finding accounts for the cluster prod too.
func TestAnUndefinedVariableInSeveralClusters(t *testing.T) {
	const (
		withoutRole    = "postBuild: {substitute: {other: x}}"
		withRole       = "postBuild: {substitute: {role: x}}"
		adviceToEscape = `write \$\$\{role\}`
	)
	const oneWarning = " 1 warning,"
	fluxVersion := func(cluster, version string) repoFiles {
		return repoFiles{"clusters/" + cluster + "/flux.yaml": `apiVersion: fluxcd.controlplane.io/v1
kind: FluxInstance
metadata: {name: flux, namespace: flux-system}
spec: {distribution: {registry: ghcr.io/fluxcd, version: ` + version + "}}\n"}
	}

	files := fluxApplyingApps("e2e", withoutRole)
	files["apps/a.yaml"] = configMapInDefault("a") + "data: {role: 'arn-${role}'}\n"

	tests := []struct {
		name         string
		moreFiles    repoFiles
		wantExitCode int
		wantOutput   []outputCheck
	}{
		{
			name:         "warns once if only prod is known to run Flux 2.8",
			moreFiles:    fluxApplyingApps("prod", withoutRole).with(fluxVersion("prod", "v2.8.8")),
			wantExitCode: cli.ExitOK,
			wantOutput: []outputCheck{
				matches(oneWarning),
				matches("from Flux 2.9 on"),
				matches(adviceToEscape),
			},
		},
		{
			name:         "warns once if only e2e is known to run Flux 2.8",
			moreFiles:    fluxApplyingApps("prod", withoutRole).with(fluxVersion("e2e", "v2.8.8")),
			wantExitCode: cli.ExitOK,
			wantOutput: []outputCheck{
				matches(oneWarning),
				matches("replaces it with nothing; from Flux 2.9 on"),
			},
		},
		{
			name:         "fails if prod runs Flux 2.9",
			moreFiles:    fluxApplyingApps("prod", withoutRole).with(fluxVersion("prod", "v2.9.0")),
			wantExitCode: cli.ExitFaults,
			wantOutput:   []outputCheck{matches("error: .*applies nothing")},
		},
		{
			name:         "does not advise escaping if prod sets the variable",
			moreFiles:    fluxApplyingApps("prod", withRole),
			wantExitCode: cli.ExitOK,
			wantOutput: []outputCheck{
				matches(oneWarning),
				matches("as another Kustomization does"),
				doesNotMatch(adviceToEscape),
			},
		},
		{
			name: "advises escaping if prod sets it only for another folder",
			moreFiles: repoFiles{
				"clusters/prod/db.yaml": fluxKustomization("db", withRole),
				"db/a.yaml":             configMapInDefault("db"),
			},
			wantExitCode: cli.ExitOK,
			wantOutput:   []outputCheck{matches(adviceToEscape)},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files.with(tt.moreFiles).expectRun(t, "validate .", tt.wantExitCode, tt.wantOutput...)
		})
	}
}
