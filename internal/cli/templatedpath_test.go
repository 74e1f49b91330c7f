package cli_test

import (
	"fmt"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The clusters of an ApplicationSet are unknown, so no folder that its path could name counts as unused.
// An unused folder is treated differently: a broken one may be deleted, and the warnings of a base are left out.
func TestAFolderThatATemplatedPathMatchesMayBeApplied(t *testing.T) {
	const rootAndSet = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: root, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: default}
  source: {repoURL: 'https://git.example.com/fleet.git', path: argo}
---
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: set, namespace: argocd}
spec:
  generators: [{clusters: {}}]
  template:
    metadata: {name: '{{name}}'}
    spec:
      project: default
      destination: {name: in-cluster, namespace: default}
      source: {repoURL: 'https://git.example.com/fleet.git', path: '%s'}
`
	const adviceToDelete = "delete it"
	const warningsLeftOutNote = "left out"
	brokenOverlay := repoFiles{"envs/prod/kustomization.yaml": "resources: [gone.yaml]"}
	baseWithTypo := repoFiles{
		"base/a/kustomization.yaml": "resources: [a.yaml]",
		"base/a/a.yaml":             configMapInDefault("a") + "date: {}\n", // A typo of data.
	}

	tests := []struct {
		name         string
		path         string
		folder       repoFiles
		wantExitCode int
		wantOutput   []outputCheck
	}{
		{
			name:         "does not advise deleting a broken overlay that matches",
			path:         "envs/{{name}}",
			folder:       brokenOverlay,
			wantExitCode: cli.ExitFaults,
			wantOutput:   []outputCheck{doesNotMatch(adviceToDelete)},
		},
		{
			name:         "advises deleting a broken overlay that does not match",
			path:         "other/{{name}}",
			folder:       brokenOverlay,
			wantExitCode: cli.ExitFaults,
			wantOutput:   []outputCheck{matches(adviceToDelete)},
		},
		{
			name:         "warns of a base that matches",
			path:         "base/{{name}}",
			folder:       baseWithTypo,
			wantExitCode: cli.ExitOK,
			wantOutput:   []outputCheck{matches("FieldUnknown"), doesNotMatch(warningsLeftOutNote)},
		},
		{
			name:         "leaves out a base that does not match",
			path:         "other/{{name}}",
			folder:       baseWithTypo,
			wantExitCode: cli.ExitFailure,
			wantOutput:   []outputCheck{matches(warningsLeftOutNote), doesNotMatch("FieldUnknown")},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := tt.folder.with(repoFiles{"argo/all.yaml": fmt.Sprintf(rootAndSet, tt.path)})

			files.expectRun(t, "validate .", tt.wantExitCode, tt.wantOutput...)
		})
	}
}
