package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

func TestUnreadFilesTakeOneShortNote(t *testing.T) {
	for files, want := range map[string]string{
		"a/b/c.yaml d.sh": "a/b/c.yaml, d.sh",
		"envs/prod.yaml src/a/1.go src/a/2.go src/b/3.go": "envs/prod.yaml, src/a/ (2 files), src/b/3.go",
		"envs/prod.yaml src/a/1.go src/b/2.go src/c/3.go": "envs/prod.yaml, src/ (3 files)",
		"a b c d e": "a, b, c and 2 more",
	} {
		notes := Summarize(&lint.Result{Paths: &lint.ChangedPaths{Unreported: strings.Fields(files)}}, Options{}).Notes
		if !slices.Equal(notes, []string{"changed, but not read by any release or overlay: " + want}) {
			t.Errorf("%s: got %q, want %s", files, notes, want)
		}
	}
}
