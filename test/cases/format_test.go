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
	const archive = "-- case.json --\n{}\n" +
		"-- a b/empty --\n" +
		"-- cut (no final newline) --\na: 1\n" +
		"-- crlf --\na: 1\r\n" +
		"-- documents --\n---\na: 1 \n\n"
	want := map[string]string{
		"case.json": "{}\n",
		"a b/empty": "",
		"cut":       "a: 1",
		"crlf":      "a: 1\r\n",
		"documents": "---\na: 1 \n\n",
	}

	// Store the same files as the archive a.txtar and as the folder a-ok.
	stored := fstest.MapFS{
		"README.md": {},
		"a.txtar":   {Data: []byte(archive)},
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

func TestOpeningAnAmbiguousOrMissingCaseFails(t *testing.T) {
	tests := []struct {
		name      string
		wantError string
		stored    fstest.MapFS
	}{
		{
			name:      "an archive and a folder of one name",
			wantError: "both an archive and a folder",
			stored:    fstest.MapFS{"a.txtar": {}, "a/values.yaml": {}},
		},
		{
			name:      "a file twice in an archive",
			wantError: "duplicate path",
			stored:    fstest.MapFS{"a.txtar": {Data: []byte("-- x --\n-- x (no final newline) --\n")}},
		},
		{
			name:      "a file outside the archive",
			wantError: "invalid path",
			stored:    fstest.MapFS{"a.txtar": {Data: []byte("-- ../x --\n")}},
		},
		{name: "no case of that name", wantError: "a.txtar", stored: fstest.MapFS{"b.txtar": {}}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			group := t.TempDir()
			must(t, os.CopyFS(group, tt.stored))

			_, err := casefile.Open(filepath.Join(group, "a"))

			if err == nil || !strings.Contains(err.Error(), tt.wantError) {
				t.Errorf("Open() error = %v, want %q", err, tt.wantError)
			}
		})
	}
}
