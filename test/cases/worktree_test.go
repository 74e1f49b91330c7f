//go:build bridge

package cases_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A file that only becomes executable is classed as unread, harmless or compared, like any changed file.
func TestAChangedModeGetsAVerdict(t *testing.T) {
	for file, want := range map[string]testCase{
		"shop/generate.sh": {
			Exit: []int{2},
			Has:  []string{`"unread": \[\s*"shop/generate.sh"`},
		},
		"shop/README.md": {
			Exit: []int{0},
			Has:  []string{`"harmless": \[\s*"shop/README.md"`},
		},
		"app.yaml": {
			Exit:  []int{0},
			Has:   []string{`"compared": \[\s*"app.yaml"`},
			Lacks: []string{"withoutVisibleEffect"},
		},
	} {
		t.Run(file, func(t *testing.T) {
			dir := commitOldRevision(t, "changed-files/markdown-of-a-plugin")
			run(t, dir, "git", "add", "--chmod=+x", file)
			want.Args = strings.Fields("diff --base HEAD -o json")
			want.check(t, inProcess, dir)
		})
	}
}

// A diff that is limited to the folder web still names a changed file outside it.
func TestANamedFolderHidesNoChangedFile(t *testing.T) {
	dir := commitOldRevision(t, "changed-files/helmfile-wildcard")
	must(t, os.WriteFile(filepath.Join(dir, "prod/shop.yaml"), []byte("persistence: false\n"), 0o644))

	want := testCase{
		Args:  strings.Fields("diff --base HEAD web"),
		Exit:  []int{0},
		Has:   []string{"not compared: prod/shop.yaml"},
		Lacks: []string{"No changes"},
	}

	want.check(t, inProcess, dir)
}

// commitOldRevision returns a repository with one commit: a case's old revision, and the script shop/generate.sh.
func commitOldRevision(t *testing.T, name string) string {
	t.Helper()

	work := filepath.Join(t.TempDir(), "case")
	dir := filepath.Join(work, "old")
	checkout(t, name, work).initRevision(t, dir)
	must(t, os.MkdirAll(filepath.Join(dir, "shop"), 0o755))
	must(t, os.WriteFile(filepath.Join(dir, "shop/generate.sh"), []byte("cat terms.md\n"), 0o644))
	commitAll(t, dir)
	return dir
}
