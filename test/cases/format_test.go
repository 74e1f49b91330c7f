//go:build bridge

package cases_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
)

func TestArchivesAndFoldersUnpackAlike(t *testing.T) {
	want := map[string]string{"case.json": "{}\n", "a b/empty": "", "cut": "a: 1", "crlf": "a: 1\r\n", "documents": "---\na: 1 \n\n"}
	stored := fstest.MapFS{
		"README.md": {},
		"a.txtar":   {Data: []byte("-- case.json --\n{}\n-- a b/empty --\n-- cut (no final newline) --\na: 1\n-- crlf --\na: 1\r\n-- documents --\n---\na: 1 \n\n")},
	}
	for name, text := range want {
		stored["a-ok/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	group := t.TempDir()
	must(t, os.CopyFS(group, stored))
	paths, err := casefile.List(group)
	must(t, err)
	if !slices.Equal(paths, []string{filepath.Join(group, "a"), filepath.Join(group, "a-ok")}) {
		t.Fatalf("listed %q, want a and a-ok", paths)
	}
	for _, path := range paths {
		folder := t.TempDir()
		must(t, casefile.Unpack(path, folder))
		for name, text := range want {
			if got, err := os.ReadFile(filepath.Join(folder, name)); err != nil || string(got) != text {
				t.Errorf("%s of %s is %q (%v), want %q", name, path, got, err, text)
			}
		}
	}
}

func TestUnclearCasesAreRefused(t *testing.T) {
	for cause, stored := range map[string]fstest.MapFS{
		"both an archive and a folder": {"a.txtar": {}, "a/values.yaml": {}},
		"duplicate path":               {"a.txtar": {Data: []byte("-- x --\n-- x (no final newline) --\n")}},
		"invalid path":                 {"a.txtar": {Data: []byte("-- ../x --\n")}},
		"a.txtar":                      {"b.txtar": {}},
	} {
		group := t.TempDir()
		must(t, os.CopyFS(group, stored))
		if _, err := casefile.Open(filepath.Join(group, "a")); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("got %v, want an error with %q", err, cause)
		}
	}
}
