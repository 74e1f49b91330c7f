//go:build bridge

package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// The size in the claim template of Gitaly's StatefulSet is immutable.
// The plan goes from chart 10.4.1 to a copy of 10.5.0 in which each case sets that size.
func TestUpgradePlanRefusesAHopThatChangesAnImmutableField(t *testing.T) {
	const (
		gitalyTemplate = "gitlab-10.5.0/charts/gitlab/charts/gitaly/templates/gitaly.yaml"
		originalSize   = "{{ .Values.persistence.size }}"
	)

	tests := []struct {
		name         string
		newSize      string
		wantExitCode int
		wantRefused  bool
	}{
		{name: "accepts a chart that keeps the size", newSize: originalSize},
		{
			name:         "refuses a chart that changes the size",
			newSize:      "77Gi",
			wantExitCode: cli.ExitFaults,
			wantRefused:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			chartsDir := t.TempDir()
			noError(t, charts.WriteArchives(chartsDir, "10.4.1"))
			noError(t, charts.WriteFolder(chartsDir, "10.5.0"))
			template := testfile.Text(t, filepath.Join(chartsDir, gitalyTemplate))
			repoFiles{gitalyTemplate: strings.Replace(template, originalSize, tt.newSize, 1)}.writeTo(t, chartsDir)

			// workDir has a valid GitLabCore in in/gitlab.yaml.
			args := strings.Fields("upgrade plan --from 10.4.1 --to 10.5.0 -f in/gitlab.yaml")
			got := runIn(t, workDir(t), chartsDir, args)

			expectExitCode(t, got.code, tt.wantExitCode, got.stdout+got.stderr)
			if refused := strings.Contains(got.stdout, "[UpdateRefused]"); refused != tt.wantRefused {
				t.Errorf("reports UpdateRefused = %t, want %t:\n%s", refused, tt.wantRefused, got.stdout)
			}
		})
	}
}
