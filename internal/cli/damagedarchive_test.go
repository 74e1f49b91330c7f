//go:build bridge

package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// applicationAt returns an Application of the GitLab chart at a version or range.
func applicationAt(version string) string {
	return `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: gitlab, namespace: argocd}
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: gitlab}
  source: {repoURL: "https://charts.example.com", chart: gitlab, targetRevision: ` + version + "}\n"
}

// With half of the archive of 10.4.1, a command answers as it does without that chart, and warns once.
func TestASelectedArchiveThatIsCutOffCountsAsMissing(t *testing.T) {
	chartsWithout, chartsWithDamaged := t.TempDir(), t.TempDir()
	for _, dir := range []string{chartsWithout, chartsWithDamaged} {
		noError(t, charts.WriteArchives(dir, "10.3.0", "10.4.0", "10.5.0"))
	}

	archive, err := charts.Archive("10.4.1")
	noError(t, err)
	repoFiles{"gitlab-10.4.1.tgz": string(archive[:len(archive)/2])}.writeTo(t, chartsWithDamaged)

	pinnedCore := testfile.Text(t, "testdata/good/in/gitlab.yaml") // A GitLabCore of type Static at 10.4.1.
	followMinor := strings.NewReplacer("type: Static", "type: Patch", "version: 10.4.1", `minor: "10.4"`)

	tests := []struct {
		name     string
		command  string
		resource string
	}{
		{
			name:     "an upgrade through the damaged version",
			command:  "plan upgrade",
			resource: strings.Replace(pinnedCore, "10.4.1", "10.5.0", 1) + "status: {version: 10.3.0}\n",
		},
		{
			name:     "an Application of a nearby version",
			command:  "validate",
			resource: applicationAt("10.4.2"),
		},
		{name: "a pinned GitLabCore", command: "validate", resource: pinnedCore},
		{
			name:     "a GitLabCore that follows the minor",
			command:  "validate",
			resource: followMinor.Replace(pinnedCore),
		},
		{
			name:     "a pinned Application",
			command:  "validate",
			resource: applicationAt("10.4.1"),
		},
		{name: "an Application with a range", command: "validate", resource: applicationAt("10.4.x")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			repoFiles{"stdin": tt.resource}.writeTo(t, dir)
			// runIn pipes the file stdin to the command, and serves the given folder as "charts".
			args := strings.Fields(tt.command + " --charts charts -")

			want := runIn(t, dir, chartsWithout, args)
			got := runIn(t, dir, chartsWithDamaged, args)

			expectExitCode(t, got.code, want.code, got.stderr)
			if got.stdout != want.stdout {
				t.Errorf("stdout:\n%s\nwant:\n%s", got.stdout, want.stdout)
			}
			if strings.Count(got.stderr, `skipped chart "gitlab-10.4.1.tgz"`) != 1 {
				t.Errorf("stderr = %q, want one warning about the archive", got.stderr)
			}
		})
	}
}
