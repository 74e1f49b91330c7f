package install_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/install"
)

// The examples install the operator's own chart. test/e2e gives the same files to Flux and Argo CD.
func TestCommandValidatesAndRendersTheInstallExamples(t *testing.T) {
	portcullis := program.Command(t)
	chartFolder := packOperatorChart(t, "0.0.0-snapshot")

	tests := []struct {
		subcommand string
		wantOutput string
	}{
		{subcommand: "validate", wantOutput: " passed, 0 failed, 0 warnings, 0 skipped"},
		{subcommand: "render", wantOutput: "registry.example.com/portcullis-gitlab:0.0.0-snapshot"},
	}
	for _, example := range []string{"flux.yaml", "argocd.yaml"} {
		for _, tt := range tests {
			t.Run(tt.subcommand+" "+example, func(t *testing.T) {
				cmd := exec.CommandContext(t.Context(), portcullis, tt.subcommand, "--charts", chartFolder, example)
				cmd.Dir = folderWithExample(t, example)
				cmd.Env = []string{"HOME=" + t.TempDir()}

				output, err := cmd.CombinedOutput()
				if err != nil {
					t.Fatalf("%s: %v\n%.2000s", cmd, err, output)
				}

				if !strings.Contains(string(output), tt.wantOutput) {
					t.Errorf("want %q in the output, got:\n%.2000s", tt.wantOutput, output)
				}
			})
		}
	}
}

// packOperatorChart returns a folder with an archive of the operator's chart at a version.
func packOperatorChart(t *testing.T, version string) string {
	t.Helper()
	chart := loadChart(t, install.Folder(root))
	chart.Metadata.Version = version
	chart.Metadata.AppVersion = version

	folder := t.TempDir()
	if _, err := chartutil.Save(chart, folder); err != nil {
		t.Fatalf("packing the chart: %v", err)
	}
	return folder
}

// folderWithExample returns a folder that has nothing but one file of examples/install.
func folderWithExample(t *testing.T, name string) string {
	t.Helper()
	folder := t.TempDir()
	text := testfile.Text(t, root+"/examples/install/"+name)
	if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
		t.Fatalf("copying the example: %v", err)
	}
	return folder
}
