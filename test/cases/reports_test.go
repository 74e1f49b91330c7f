//go:build bridge

package cases_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// Every format is masked, and a second run replaces the reports of the first.
func TestEveryReportIsMaskedAndReplaced(t *testing.T) {
	command := asProgram(program.Command(t))
	formats := strings.Fields("text json sarif junit codequality github status diff-text diff-json diff-markdown diff-html")
	for _, name := range []string{"former-secret-in-code-quality", "token-in-url-of-finding", "part-of-password-in-parser-error"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work, reports := filepath.Join(t.TempDir(), "case"), t.TempDir()
			c := checkout(t, "masking/"+name, work)
			if !c.isChange() {
				c.Args = append(c.Args, "--base", t.TempDir())
			}
			for _, format := range formats {
				c.Args = append(c.Args, "--report", format+"="+filepath.Join(reports, format))
			}
			c.check(t, command, work)
			c.check(t, command, work)
			for _, format := range formats {
				text, err := os.ReadFile(filepath.Join(reports, format))
				must(t, err)
				if bytes.Contains(text, []byte(c.Lacks[0])) {
					t.Errorf("%s has the secret:\n%s", format, text)
				}
			}
		})
	}
}

func TestAReportReplacesNoOtherFile(t *testing.T) {
	command, work := asProgram(program.Command(t)), t.TempDir()
	must(t, os.WriteFile(filepath.Join(work, "values.json"), []byte("{}"), 0o644))
	must(t, os.Symlink("elsewhere", filepath.Join(work, "link")))
	for _, name := range []string{"values.json", "link"} {
		testCase{Args: []string{"validate", "--report", "json=" + name, "."}, Exit: []int{2}, Has: []string{"is no json report"}}.check(t, command, work)
		_, err := os.Lstat(filepath.Join(work, name))
		must(t, err)
	}
}
