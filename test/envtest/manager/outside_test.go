// This file runs the suites in testdata as a module of their own, which can import no internal package.

package manager_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	_ "github.com/portcullis-operator/portcullis/webhooktest" // A change of it must not be answered with a cached result.
)

func TestAnotherModuleUsesTheWebhooks(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds another module (bash scripts/test.sh slow)")
	}
	t.Parallel()
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("KUBEBUILDER_ASSETS is not set: this suite needs a real API server (task test:envtest)")
	}
	const module = "github.com/portcullis-operator/portcullis"
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	archive, err := charts.GitLab().Archive("10.5.0")
	if err != nil {
		t.Fatal(err)
	}
	// The test that the manual links to runs too. A busy machine needs longer than envtest's default to start.
	page := testfile.Text(t, "../../../examples/testdata/webhook_test.go")
	if err := charts.WriteArchives(filepath.Join(folder, "testdata", "charts"), "10.3.0"); err != nil {
		t.Fatal(err)
	}
	requirements := strings.Replace(testfile.Text(t, "../../../go.mod"), "module "+module, "module example.com/platform", 1)
	for name, content := range map[string]string{
		"go.mod":                   requirements + "\nrequire " + module + " v0.0.0\nreplace " + module + " => " + root + "\n",
		"page_test.go":             page,
		"go.sum":                   testfile.Text(t, "../../../go.sum"),
		"charts/gitlab-10.5.0.tgz": string(archive),
	} {
		file := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	command := exec.CommandContext(t.Context(), "go", "test", "-tags", "bridge", "-vet=off", "-count=1", "-v", ".")
	command.Dir = folder
	command.Env = append(os.Environ(), "KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=2m")
	output, err := command.CombinedOutput()
	for _, want := range []string{"--- PASS: TestWithGinkgo", "--- PASS: TestWithTheControllers", "--- PASS: TestAWrongGitLabIsRefused", "--- PASS: TestAMissingFolderOfCharts"} {
		if err != nil || !strings.Contains(string(output), want) {
			t.Fatalf("no %q (%v):\n%s", want, err, output)
		}
	}
}
