package modules_test

import (
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// Kubernetes requires its staging modules, such as k8s.io/api, at v0.0.0. A module that imports ours sees our
// requirements, but neither a replacement nor all requirements of our dependencies. With one staging module left at
// v0.0.0, its "go list -m all" fails.
func TestEveryStagingModuleOfKubernetesIsPinned(t *testing.T) {
	const placeholder = "v0.0.0"
	ours := parseGoMod(t, "../../go.mod")
	if len(ours.Replace) > 0 {
		t.Error("go.mod has a replace directive, which importers ignore and go install refuses")
	}

	pinned := map[string]bool{}
	for _, required := range ours.Require {
		pinned[required.Mod.Path] = required.Mod.Version != placeholder
	}

	staging := 0
	for _, required := range kubernetesGoMod(t).Require {
		if required.Mod.Version != placeholder {
			continue
		}
		staging++
		if !pinned[required.Mod.Path] {
			t.Errorf("%s is left at %s; require it in go.mod, and import one of its packages in staging.go",
				required.Mod.Path, placeholder)
		}
	}
	if staging == 0 {
		t.Error("k8s.io/kubernetes requires no module at v0.0.0; remove this package")
	}
}

// parseGoMod reads a go.mod file.
func parseGoMod(t *testing.T, file string) *modfile.File {
	t.Helper()
	parsed, err := modfile.Parse(file, []byte(testfile.Text(t, file)), nil)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

// kubernetesGoMod returns the go.mod of the version of Kubernetes that we require.
func kubernetesGoMod(t *testing.T) *modfile.File {
	t.Helper()
	file, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.GoMod}}", "k8s.io/kubernetes").Output()
	if err != nil {
		t.Fatalf("find the go.mod of k8s.io/kubernetes: %v", err)
	}
	return parseGoMod(t, strings.TrimSpace(string(file)))
}
