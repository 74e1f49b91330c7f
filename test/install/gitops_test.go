package install_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/install"
)

// test/e2e gives the same examples to Flux and Argo CD.
func TestTheCommandPassesTheManualsReleases(t *testing.T) {
	chart, err := loader.LoadDir(install.Folder(root))
	if err != nil {
		t.Fatal(err)
	}
	chart.Metadata.Version, chart.Metadata.AppVersion = "0.0.0-snapshot", "0.0.0-snapshot"
	charts, command := t.TempDir(), program.Command(t)
	if _, err := chartutil.Save(chart, charts); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"flux.yaml", "argocd.yaml"} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, name), []byte(testfile.Text(t, root+"/examples/install/"+name)), 0o600); err != nil {
			t.Fatal(err)
		}
		for verb, want := range map[string]string{"validate": " passed, 0 failed, 0 warnings, 0 skipped", "render": "registry.example.com/portcullis-gitlab:0.0.0-snapshot"} {
			cmd := exec.CommandContext(t.Context(), command, verb, "--charts", charts, name)
			cmd.Dir, cmd.Env = folder, []string{"HOME=" + t.TempDir()}
			if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
				t.Errorf("%s %s: %v, and no %q in:\n%.2000s", verb, name, err, want, out)
			}
		}
	}
}
