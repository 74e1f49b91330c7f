//go:build bridge

package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestAReleaseStopsAtAChartThatFailsTheSamples(t *testing.T) {
	command, bundle := program.Command(t), t.TempDir()
	testfile.Text(t, root+"/scripts/check_bundle.sh") // So that go test repeats this test when the script changes.
	check := func() (string, error) {
		cmd := exec.CommandContext(t.Context(), "bash", root+"/scripts/check_bundle.sh", bundle)
		cmd.Env = append(os.Environ(), "PORTCULLIS="+command)
		output, err := cmd.CombinedOutput()
		return string(output), err
	}
	if output, err := check(); err == nil {
		t.Errorf("an empty folder passes:\n%s", output)
	}
	for _, err := range []error{
		charts.GitLab().WriteArchives(bundle, "10.3.0"), charts.Siphon().WriteArchives(bundle, "1.18.0"), charts.Orbit().WriteArchives(bundle, "4.1.0"),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if output, err := check(); err != nil || strings.Count(output, " 0 failed") < 7 {
		t.Errorf("the samples do not pass on the stand-ins: %v\n%s", err, output)
	}
	bundle = t.TempDir()
	if err := os.WriteFile(filepath.Join(bundle, "gitlab-10.9.0.tgz"), []byte("not an archive"), 0o600); err != nil {
		t.Fatal(err)
	}
	if output, err := check(); err == nil || !strings.Contains(output, "examples/gitlab.yaml with gitlab-10.9.0") {
		t.Errorf("a broken archive passes:\n%s", output)
	}
}
