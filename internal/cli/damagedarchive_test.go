//go:build bridge

package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/charts"
)

const applicationOfNewestPatch = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: gitlab, namespace: argocd}
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: gitlab}
  source: {repoURL: "https://charts.example.com", chart: gitlab, targetRevision: 10.4.x}
`

func TestASelectedArchiveThatIsCutOffCountsAsMissing(t *testing.T) {
	write := func(dir, name string, content []byte) {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	without := t.TempDir()
	withDamaged := t.TempDir()
	for _, shelf := range []string{without, withDamaged} {
		if err := charts.WriteArchives(shelf, "10.3.0", "10.4.0", "10.5.0"); err != nil {
			t.Fatal(err)
		}
	}

	archive, err := charts.Archive("10.4.1")
	if err != nil {
		t.Fatal(err)
	}
	write(withDamaged, "gitlab-10.4.1.tgz", archive[:len(archive)/2])

	core := optional(t, filepath.Join("testdata", "good", "in", "gitlab.yaml"), "")
	followMinor := strings.NewReplacer("type: Static", "type: Patch", "version: 10.4.1", `minor: "10.4"`)
	upgrading := strings.Replace(core, "10.4.1", "10.5.0", 1) + "status: {version: 10.3.0}\n"
	for name, resource := range map[string]string{
		"an upgrade through it":       upgrading,
		"a version near it":           strings.Replace(applicationOfNewestPatch, "10.4.x", "10.4.2", 1),
		"a pinned GitLabCore":         core,
		"a GitLabCore that follows":   followMinor.Replace(core),
		"a pinned Application":        strings.Replace(applicationOfNewestPatch, "10.4.x", "10.4.1", 1),
		"an Application with a range": applicationOfNewestPatch,
	} {
		dir := t.TempDir()
		write(dir, "stdin", []byte(resource))

		arguments := []string{"validate", "--charts", "charts", "-"}
		if resource == upgrading {
			arguments = []string{"plan", "upgrade", "--charts", "charts", "-"}
		}

		want := runIn(t, dir, without, arguments)
		got := runIn(t, dir, withDamaged, arguments)
		if got.stdout != want.stdout || got.code != want.code {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
		if strings.Count(got.stderr, `skipped chart "gitlab-10.4.1.tgz"`) != 1 {
			t.Errorf("%s: want one warning about the archive, got %q", name, got.stderr)
		}
	}
}
