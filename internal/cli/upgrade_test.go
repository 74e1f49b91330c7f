//go:build bridge

package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestUpgradePlanRefusesAHopThatChangesAnImmutableField(t *testing.T) {
	const size = "{{ .Values.persistence.size }}"
	for next, want := range map[string]int{size: cli.ExitOK, "77Gi": cli.ExitFaults} {
		shelf := t.TempDir()
		if err := charts.WriteArchives(shelf, "10.4.1"); err != nil {
			t.Fatal(err)
		}
		if err := charts.WriteFolder(shelf, "10.5.0"); err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(shelf, "gitlab-10.5.0/charts/gitlab/charts/gitaly/templates/gitaly.yaml")
		template, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(strings.Replace(string(template), size, next, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		got := runIn(t, workDir(t), shelf, strings.Fields("upgrade plan --from 10.4.1 --to 10.5.0 -f in/gitlab.yaml"))
		if got.code != want || strings.Contains(got.stdout, "[UpdateRefused]") != (want == cli.ExitFaults) {
			t.Errorf("size %s: exit code %d, want %d\n%s%s", next, got.code, want, got.stdout, got.stderr)
		}
	}
}
