//go:build bridge

package cases_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A template from which the sync files are generated looks like a cluster that follows an unknown branch.
func TestAnUnchangedTemplateOfASyncFileBlocksNoEdit(t *testing.T) {
	syncFile := func(stage string) string {
		return strings.NewReplacer(
			"./clusters/STAGE", "'./clusters/"+stage+"'",
			"branch: main", "branch: '"+stage+"'",
			"name: flux-system", "name: fleet",
		).Replace(fixture.FluxBootstrap("STAGE"))
	}

	dir := filepath.Join(fixture.Files{
		"generator/sync.yaml":     syncFile("{{ .stage }}"),
		"clusters/dev/sync.yaml":  syncFile("dev"),
		"clusters/prod/sync.yaml": syncFile("prod"),
	}.Write(t), "new")
	validation := testCase{
		Origin: "https://git.example.com/fleet.git",
		Args:   strings.Fields("validate --base HEAD ."),
		Exit:   []int{0},
		Lacks:  []string{"generator/sync.yaml"},
	}

	// Each cluster follows a branch that is behind main.
	validation.initRevision(t, dir)
	commitAll(t, dir)
	run(t, dir, "git", "update-ref", "refs/remotes/origin/dev", "HEAD")
	run(t, dir, "git", "update-ref", "refs/remotes/origin/prod", "HEAD")
	commitAll(t, dir)

	namespace := fixture.Namespace("shop")
	must(t, os.WriteFile(filepath.Join(dir, "clusters/dev/shop.yaml"), []byte(namespace), 0o644))

	validation.check(t, inProcess, dir)
}

// The base does not build, because its patch has no target. The commit before it is compared instead.
func TestTheRepairOfAMergePatchPasses(t *testing.T) {
	dir := filepath.Join(fixture.FluxCluster(fixture.Files{
		"apps/kustomization.yaml": "{resources: [all.yaml], patchesStrategicMerge: [patch.yaml]}",
		"apps/all.yaml":           fixture.EmptyConfigMap("settings"),
	}).Write(t), "new")
	writePatchFor := func(name string) {
		patch := fixture.ConfigMap{Name: name, Namespace: "web", Data: "color: red"}.YAML()
		must(t, os.WriteFile(filepath.Join(dir, "apps/patch.yaml"), []byte(patch), 0o644))
	}

	validation := testCase{
		Origin: "https://git.example.com/fleet.git",
		Args:   strings.Fields("validate --base HEAD ."),
		Exit:   []int{0},
		Lacks:  []string{"NotCompared"},
	}

	validation.initRevision(t, dir)
	writePatchFor("settings")
	commitAll(t, dir)
	writePatchFor("missing")
	commitAll(t, dir)
	writePatchFor("settings")

	validation.check(t, inProcess, dir)
}

// commitAll commits the working tree, even if nothing has changed.
func commitAll(t *testing.T, dir string) {
	t.Helper()

	run(t, dir, "git", "add", ".")
	author := []string{"-c", "user.name=Test", "-c", "user.email=test@example.com"}
	run(t, dir, "git", append(author, "commit", "--allow-empty", "-qm", "Edit")...)
}
