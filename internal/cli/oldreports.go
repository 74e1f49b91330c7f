package cli

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
)

// removeOldReports deletes what an earlier run wrote to the files of --report, so that it is
// neither read as input nor taken for the result of a run that fails. It refuses any other file,
// and any link.
func (c *command) removeOldReports() error {
	for _, r := range c.reports {
		dir := c.DirFS(filepath.Dir(r.name))
		name := filepath.Base(r.name)
		info, err := fs.Lstat(dir, name)
		if err != nil {
			continue
		}

		isOwn := false
		if info.Mode().IsRegular() && c.RemoveFile != nil {
			text, err := fs.ReadFile(dir, name)
			isOwn = err == nil && isReport(r.format, text)
		}
		if !isOwn {
			return fmt.Errorf(
				"--report: %q already exists, and is no %s report; remove it, or name another file",
				r.name,
				r.format,
			)
		}
		if err := c.RemoveFile(r.name); err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}

	return nil
}

// isReport reports whether a text is empty, or has the frame of a format of --report.
func isReport(format string, text []byte) bool {
	frame, known := map[string]string{
		"text":          `(^|\n)\d+ passed, \d+ failed, .*\n$`,
		"json":          `^\{\n  "results": \[(?s:.*)\n  "summary": \{\n    "passed"`,
		"sarif":         `"driver": \{\s+"name": "portcullis"`,
		"junit":         `^<\?xml.*\n<testsuites name="portcullis"`,
		"codequality":   `^\[(\]\n$|\n  \{\n    "description": .*\n    "check_name")`,
		"github":        `^(::(error|warning|notice) .*\n)+$`,
		"status":        `^\{\n  "kind": "List",\s+"apiVersion": "v1",\s+"metadata": \{\},\s+"items": \[(\]|\s+\{\s+"kind": "Status")`,
		"diff-text":     `(^|\n)(No changes|\d+ objects? changed, ).*\n$`,
		"diff-json":     `^\{\n  "hazards": \[`,
		"diff-markdown": `^### Portcullis\n`,
		"diff-html":     `<h1>Portcullis diff</h1>`,
	}[format]
	return len(text) == 0 || (known && regexp.MustCompile(frame).Match(text))
}
