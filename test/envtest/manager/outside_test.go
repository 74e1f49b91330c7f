// This file runs the suites in testdata as a module of their own, which can import no internal package.

package manager_test

import (
	// With this import, a change of the package invalidates the cached result of the test.
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	_ "github.com/portcullis-operator/portcullis/webhooktest"
)

func TestAnotherModuleUsesTheWebhooks(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds another module (bash scripts/test.sh slow)")
	}
	t.Parallel()
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("KUBEBUILDER_ASSETS is not set: this suite needs a real API server (task test:envtest)")
	}

	command := exec.CommandContext(t.Context(), "go", "test", "-tags", "bridge", "-vet=off", "-count=1", "-v", ".")
	command.Dir = writeConsumerModule(t)
	// A busy machine needs longer than envtest's default to start.
	command.Env = append(os.Environ(), "KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=2m")

	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("go test: %v\n%s", err, output)
	}

	for _, test := range []string{
		"TestWithGinkgo",
		"TestControllersAndWebhooksWorkAfterEachStart",
		"TestGitLabGetsARefusalAndAWarning",
		"TestStartNamesAMissingChartFolder",
	} {
		if !strings.Contains(string(output), "--- PASS: "+test) {
			t.Errorf("%s did not pass:\n%s", test, output)
		}
	}
}

// writeConsumerModule returns the folder of a module that depends on this checkout.
// It has the tests in testdata, the test that the manual links to, and the charts of both.
func writeConsumerModule(t *testing.T) string {
	t.Helper()
	const module = "github.com/portcullis-operator/portcullis"
	root, err := filepath.Abs("../../..")
	must(t, err)
	goMod := testfile.Text(t, "../../../go.mod")
	goMod = strings.Replace(goMod, "module "+module, "module example.com/platform", 1)
	goMod += fmt.Sprintf("\nrequire %[1]s v0.0.0\nreplace %[1]s => %[2]s\n", module, root)

	folder := t.TempDir()
	must(t, os.CopyFS(folder, os.DirFS("testdata")))
	must(t, charts.WriteArchives(filepath.Join(folder, "charts"), "10.5.0"))
	must(t, charts.WriteArchives(filepath.Join(folder, "testdata", "charts"), "10.3.0"))
	for name, content := range map[string]string{
		"go.mod":       goMod,
		"go.sum":       testfile.Text(t, "../../../go.sum"),
		"page_test.go": testfile.Text(t, "../../../examples/testdata/webhook_test.go"),
	} {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(content), 0o644))
	}
	return folder
}
