//go:build bridge

package cases_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// Every format is masked, and a second run replaces the reports of the first.
func TestEveryReportIsMaskedAndReplaced(t *testing.T) {
	command := asProgram(program.Command(t))
	formats := []string{
		"text", "json", "sarif", "junit", "codequality", "github", "status",
		"diff-text", "diff-json", "diff-markdown", "diff-html",
	}

	casesWithASecret := []string{
		"former-secret-in-code-quality",
		"token-in-url-of-finding",
		"part-of-password-in-parser-error",
	}
	for _, name := range casesWithASecret {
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
			c.check(t, command, work) // This run finds the reports of the first.

			secret := c.Lacks[0]
			for _, format := range formats {
				text, err := os.ReadFile(filepath.Join(reports, format))
				must(t, err)
				if bytes.Contains(text, []byte(secret)) {
					t.Errorf("the %s report reveals %q:\n%s", format, secret, text)
				}
			}
		})
	}
}

// --report overwrites only an earlier report, and neither another file nor a symbolic link.
func TestAReportReplacesNoOtherFile(t *testing.T) {
	command, work := asProgram(program.Command(t)), t.TempDir()
	must(t, os.WriteFile(filepath.Join(work, "values.json"), []byte("{}"), 0o644))
	must(t, os.Symlink("elsewhere", filepath.Join(work, "link")))
	for _, name := range []string{"values.json", "link"} {
		t.Run(name, func(t *testing.T) {
			refusal := testCase{
				Args: []string{"validate", "--report", "json=" + name, "."},
				Exit: []int{2},
				Has:  []string{"is no json report"},
			}
			refusal.check(t, command, work)

			if _, err := os.Lstat(filepath.Join(work, name)); err != nil {
				t.Errorf("want the file to be kept: %v", err)
			}
		})
	}
}
