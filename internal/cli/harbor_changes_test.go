package cli_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// Harbor issues a new token whenever it creates a robot account anew.
func TestHarborChangesThatAffectARobotToken(t *testing.T) {
	shop := harborYAML("Project", "shop", "")
	shopRenamedInGit := harborYAML("Project", "store", "name: shop")
	shopWithRobot := shop + robotYAML("ci", "shop", "")

	validateHarborChanges(t, []harborChange{
		{
			name:        "removing a robot revokes its token",
			before:      shopWithRobot,
			after:       shop,
			wantFinding: "TokenRevoked",
		},
		{
			name:     "a robot that is not pruned keeps its token",
			before:   shopWithRobot,
			after:    shop,
			fluxSpec: "prune: false",
		},
		{
			name:   "an orphaned robot keeps its token",
			before: shop + robotYAML("ci", "shop", "deletionPolicy: Orphan"),
			after:  shop,
		},
		{
			name:        "renaming the account revokes its token",
			before:      shopWithRobot,
			after:       shop + robotYAML("push", "shop", ""),
			wantFinding: "TokenRevoked",
		},
		{
			name:        "renaming only the resource renames its Secret",
			before:      shopWithRobot,
			after:       shop + robotYAML("push", "shop", "name: ci"),
			wantFinding: "TokenSecretRenamed",
		},
		{
			name:   "a rename that keeps account and Secret is safe",
			before: shopWithRobot,
			after:  shopRenamedInGit + robotYAML("push", "store", "name: ci, secretRef: {name: ci-secret}"),
		},
		{
			name:   "naming another Secret is safe",
			before: shopWithRobot,
			after:  shop + robotYAML("ci", "shop", "secretRef: {name: token}"),
		},
		{
			name:        "a new nonce revokes the token",
			before:      shopWithRobot,
			after:       shop + robotYAML("ci", "shop", "tokenNonce: a"),
			wantFinding: "TokenRevoked",
		},
		{
			name:        "another project reference is refused",
			before:      shopWithRobot,
			after:       shopRenamedInGit + robotYAML("ci", "store", ""),
			wantFinding: "UpdateRefused",
		},
		{
			name:        "forcing another project reference revokes the token",
			before:      shopWithRobot,
			after:       shopRenamedInGit + robotYAML("ci", "store", ""),
			fluxSpec:    "prune: true, force: true",
			wantFinding: "TokenRevoked",
		},
	})
}

// harborChange is a change of the Harbor resources that a Flux Kustomization applies.
type harborChange struct {
	name          string
	before, after string
	// fluxSpec has fields of the Kustomization. It defaults to "prune: true".
	fluxSpec string
	// wantFinding is the code of the only finding, or empty for none.
	wantFinding string
}

// validateHarborChanges runs validate --base on each change in a subtest.
func validateHarborChanges(t *testing.T, tests []harborChange) {
	t.Helper()

	const kustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: registry, namespace: flux-system}
spec: {interval: 10m, path: ./registry, sourceRef: {kind: GitRepository, name: flux-system}, %s}
`
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			spec := cmp.Or(tt.fluxSpec, "prune: true")
			cluster := repoFiles{"clusters/prod/registry.yaml": fmt.Sprintf(kustomization, spec)}
			before := cluster.with(repoFiles{"registry/harbor.yaml": tt.before})
			after := cluster.with(repoFiles{"registry/harbor.yaml": tt.after})

			exitCode, output := runInTempDir(t, oldAndNew(before, after), nil, "validate --base DIR/old DIR/new")

			if tt.wantFinding == "" {
				expectExitCode(t, exitCode, cli.ExitOK, output)
				expectContains(t, output, "0 failed, 0 warnings")
				return
			}
			expectContains(t, output, "["+tt.wantFinding+"]")
			if got := strings.Count(output, "harbor.yaml:"); got != 1 {
				t.Errorf("got %d findings, want 1:\n%s", got, output)
			}
		})
	}
}
