//go:build bridge

package scripts_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// Before a release, check_bundle.sh validates the samples against each chart that the release bundles.
func TestCheckBundleScript(t *testing.T) {
	command := program.Command(t)

	t.Run("fails on an empty folder", func(t *testing.T) {
		output, err := checkBundle(t, command, t.TempDir())
		if err == nil {
			t.Errorf("the script passed, want it to fail:\n%s", output)
		}
	})

	t.Run("passes the stand-in charts", func(t *testing.T) {
		bundle := t.TempDir()
		err := errors.Join(
			charts.GitLab().WriteArchives(bundle, "10.3.0"),
			charts.Siphon().WriteArchives(bundle, "1.18.0"),
			charts.Orbit().WriteArchives(bundle, "4.1.0"),
		)
		if err != nil {
			t.Fatal(err)
		}

		output, err := checkBundle(t, command, bundle)
		if err != nil {
			t.Fatalf("the script failed: %v\n%s", err, output)
		}
		if got := strings.Count(output, " 0 failed"); got < 7 {
			t.Errorf("%d samples passed, want at least 7:\n%s", got, output)
		}
	})

	t.Run("fails on a broken archive and names it", func(t *testing.T) {
		bundle := t.TempDir()
		err := os.WriteFile(filepath.Join(bundle, "gitlab-10.9.0.tgz"), []byte("not an archive"), 0o600)
		if err != nil {
			t.Fatal(err)
		}

		output, err := checkBundle(t, command, bundle)
		if err == nil {
			t.Errorf("the script passed, want it to fail:\n%s", output)
		}
		if want := "examples/gitlab.yaml with gitlab-10.9.0"; !strings.Contains(output, want) {
			t.Errorf("output lacks %q:\n%s", want, output)
		}
	})
}

// checkBundle runs the script with the built command on a folder of chart archives.
func checkBundle(t *testing.T, command, bundle string) (string, error) {
	t.Helper()
	script := root + "/scripts/check_bundle.sh"
	testfile.Text(t, script) // So that go test repeats the test when the script changes.

	cmd := exec.CommandContext(t.Context(), "bash", script, bundle)
	cmd.Env = append(os.Environ(), "PORTCULLIS="+command)
	output, err := cmd.CombinedOutput()
	return string(output), err
}
