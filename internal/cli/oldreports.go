package cli

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
)

// removeOldReports deletes the files of --report that an earlier run has written. Otherwise they would be read as
// input, or be taken for the result of a run that fails.
//
// A mistyped name must not cost the user a file, so any other existing file is an error.
func (c *command) removeOldReports() error {
	for _, file := range c.reports {
		dir := c.DirFS(filepath.Dir(file.name))
		name := filepath.Base(file.name)

		info, err := fs.Lstat(dir, name)
		if err != nil {
			continue // There is no old report. Any other cause shows when the new report is written.
		}

		removable := info.Mode().IsRegular() && c.RemoveFile != nil
		if !removable || !holdsReport(dir, name, file.format) {
			const remedy = "remove it, or name another file"
			return fmt.Errorf("--report: %q already exists, and is no %s report; %s", file.name, file.format, remedy)
		}
		if err := c.RemoveFile(file.name); err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}
	return nil
}

func holdsReport(dir fs.FS, name, format string) bool {
	text, err := fs.ReadFile(dir, name)
	return err == nil && isReport(format, text)
}

// isReport recognizes a report by the part that every report of its format has. For example, a text report ends with
// a line such as "3 passed, 0 failed, 1 warning, 0 skipped".
// An empty file counts too, because deleting it loses nothing.
func isReport(format string, text []byte) bool {
	if len(text) == 0 {
		return true
	}

	const statusList = `^\{\n  "kind": "List",\s+"apiVersion": "v1",\s+"metadata": \{\},\s+"items": \[`
	signatures := map[string]string{
		"text":          `(^|\n)\d+ passed, \d+ failed, .*\n$`,
		"json":          `^\{\n  "results": \[(?s:.*)\n  "summary": \{\n    "passed"`,
		"sarif":         `"driver": \{\s+"name": "portcullis"`,
		"junit":         `^<\?xml.*\n<testsuites name="portcullis"`,
		"codequality":   `^\[(\]\n$|\n  \{\n    "description": .*\n    "check_name")`,
		"github":        `^(::(error|warning|notice) .*\n)+$`,
		"status":        statusList + `(\]|\s+\{\s+"kind": "Status")`,
		"diff-text":     `(^|\n)(No changes|\d+ objects? changed, ).*\n$`,
		"diff-json":     `^\{\n  "hazards": \[`,
		"diff-markdown": `^### Portcullis\n`,
		"diff-html":     `<h1>Portcullis diff</h1>`,
	}

	signature, known := signatures[format]
	return known && regexp.MustCompile(signature).Match(text)
}
