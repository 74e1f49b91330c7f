package cli_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// Harbor issues a new token whenever it creates a robot account anew.
// By default, the account and its Secret (NAME-secret) are named after the resource. The project reference is
// immutable, so Flux with "force: true" deletes and recreates the resource.
func TestHarborChangesThatAffectARobotToken(t *testing.T) {
	shop := projectYAML("shop")
	shopAsResourceStore := projectYAML("store", "name: shop")
	shopWithRobot := shop + robot{name: "ci", project: "shop"}.yaml()

	validateHarborChanges(t, []harborChange{
		{
			name:        "removing a robot revokes its token",
			before:      shopWithRobot,
			after:       shop,
			wantFinding: "TokenRevoked",
		},
		{
			name:              "a robot that is not pruned keeps its token",
			before:            shopWithRobot,
			after:             shop,
			kustomizationSpec: "prune: false",
			wantFinding:       noFinding,
		},
		{
			name:        "an orphaned robot keeps its token",
			before:      shop + robot{name: "ci", project: "shop", spec: "deletionPolicy: Orphan"}.yaml(),
			after:       shop,
			wantFinding: noFinding,
		},
		{
			name:        "renaming the account revokes its token",
			before:      shopWithRobot,
			after:       shop + robot{name: "push", project: "shop"}.yaml(),
			wantFinding: "TokenRevoked",
		},
		{
			name:        "renaming only the resource renames its Secret",
			before:      shopWithRobot,
			after:       shop + robot{name: "push", project: "shop", spec: "name: ci"}.yaml(),
			wantFinding: "TokenSecretRenamed",
		},
		{
			name:   "a rename that keeps account and Secret is safe",
			before: shopWithRobot,
			after: shopAsResourceStore + robot{
				name:    "push",
				project: "store",
				spec:    "name: ci, secretRef: {name: ci-secret}",
			}.yaml(),
			wantFinding: noFinding,
		},
		{
			name:        "naming another Secret is safe",
			before:      shopWithRobot,
			after:       shop + robot{name: "ci", project: "shop", spec: "secretRef: {name: token}"}.yaml(),
			wantFinding: noFinding,
		},
		{
			name:        "a new nonce revokes the token",
			before:      shopWithRobot,
			after:       shop + robot{name: "ci", project: "shop", spec: "tokenNonce: a"}.yaml(),
			wantFinding: "TokenRevoked",
		},
		{
			name:         "another project reference is refused",
			before:       shopWithRobot,
			after:        shopAsResourceStore + robot{name: "ci", project: "store"}.yaml(),
			wantFinding:  "UpdateRefused",
			wantExitCode: cli.ExitFaults,
		},
		{
			name:              "forcing another project reference revokes the token",
			before:            shopWithRobot,
			after:             shopAsResourceStore + robot{name: "ci", project: "store"}.yaml(),
			kustomizationSpec: "prune: true, force: true",
			wantFinding:       "TokenRevoked",
		},
	})
}

// harborChange is a change of the Harbor resources that a Flux Kustomization applies.
type harborChange struct {
	name          string
	before, after string
	// kustomizationSpec has fields of the Kustomization. It defaults to "prune: true".
	kustomizationSpec string
	// wantFinding is the code of the only finding, or noFinding.
	wantFinding string
	// wantExitCode is set if the finding is an error. A warning leaves it at 0.
	wantExitCode int
}

const noFinding = ""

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
			spec := cmp.Or(tt.kustomizationSpec, "prune: true")
			cluster := repoFiles{"clusters/prod/registry.yaml": fmt.Sprintf(kustomization, spec)}
			before := cluster.with(repoFiles{"registry/harbor.yaml": tt.before})
			after := cluster.with(repoFiles{"registry/harbor.yaml": tt.after})

			exitCode, output := runInTempDir(t, oldAndNew(before, after), "validate --base DIR/old DIR/new")

			expectExitCode(t, exitCode, tt.wantExitCode, output)
			if tt.wantFinding == noFinding {
				expectContains(t, output, "0 failed, 0 warnings")
				return
			}
			expectContains(t, output, "["+tt.wantFinding+"]")
			// Each finding starts with its position in that file.
			if got := strings.Count(output, "harbor.yaml:"); got != 1 {
				t.Errorf("got %d findings, want 1:\n%s", got, output)
			}
		})
	}
}
