package config

import (
	"bytes"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const marker = "portcullis:ignore"

// comments are the inline ignores of a run.
type comments struct {
	rules []*rule
	// byLine has them by the line that they apply to, without a column.
	byLine  map[repo.Position][]*rule
	invalid []repo.Located
	scanned map[string]bool
}

// readComments scans the YAML files below the paths, and every other file with a finding.
func readComments(snapshot *repo.Snapshot, result *lint.Result, paths []string, excluded func(string) bool) *comments {
	c := &comments{byLine: map[repo.Position][]*rule{}, scanned: map[string]bool{}}
	for _, p := range paths {
		_ = fs.WalkDir(snapshot.Files, p, func(name string, entry fs.DirEntry, _ error) error {
			switch {
			case entry == nil: // Loading has reported what cannot be read.
			case entry.IsDir() && name != p && (strings.HasPrefix(entry.Name(), ".") || excluded(name)):
				return fs.SkipDir
			case entry.Type().IsRegular() && (path.Ext(name) == ".yaml" || path.Ext(name) == ".yml") && !excluded(name):
				c.scan(snapshot.DisplayPath(name), readText(snapshot.Files, name), true)
			}
			return nil
		})
	}

	for _, e := range result.Entries {
		for _, f := range e.Findings {
			switch name, inside := snapshot.Inside(f.File); {
			case c.scanned[path.Clean(f.File)]:
			case f.File == e.Document.File && (!inside || f.File == "stdin"):
				c.scan(f.File, e.Document.FileText(), false)
			case inside:
				c.scan(f.File, readText(snapshot.Files, name), false)
			}
		}
	}

	return c
}

// readText returns nothing for a file that loading does not read either.
func readText(files fs.FS, name string) []byte {
	const maxFile = 64 << 20
	if info, err := fs.Stat(files, name); err != nil || !info.Mode().IsRegular() || info.Size() > maxFile {
		return nil
	}
	text, _ := fs.ReadFile(files, name)
	text, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), text)
	return text
}

// scan finds the ignores of a file. One after content applies to its line; one on a line of its own
// to the next line with content.
func (c *comments) scan(file string, text []byte, covered bool) {
	file = path.Clean(file)
	seen := c.scanned[file]
	c.scanned[file] = true
	if seen || !bytes.Contains(text, []byte(marker)) {
		return
	}

	comment := regexp.MustCompile(`(?:^|\s)(#)\s*` + marker + `\b(.*)`)
	quoted := regexp.MustCompile(`(?:^|[\s\[{,])(?:"(?:\\.|[^"\\])*"|'(?:''|[^'])*')`)
	var waiting []*rule
	for i, line := range strings.Split(string(text), "\n") {
		if found := comment.FindStringSubmatchIndex(line); found != nil {
			inString := slices.ContainsFunc(quoted.FindAllStringIndex(line, -1), func(q []int) bool {
				return q[0] < found[2] && found[2] < q[1]
			})
			if !inString {
				waiting = append(waiting, c.parse(repo.Position{
					File:   file,
					Line:   i + 1,
					Column: found[2] + 1,
				}, line[found[4]:], covered)...)
			}
		}

		content := strings.TrimSpace(line)
		if len(waiting) > 0 && content != "" && content != "---" && content[0] != '#' {
			c.byLine[repo.Position{File: file, Line: i + 1}], waiting = waiting, nil
		}
	}
}

// parse reads "CODE[,CODE] reason".
func (c *comments) parse(at repo.Position, text string, covered bool) []*rule {
	invalid := func(message string) {
		c.invalid = append(c.invalid, repo.Located{
			Position: at,
			Fault: finding.Fault{
				Severity: finding.Warning,
				Code:     finding.IgnoreInvalid,
				Message:  "the ignore has no effect: " + message,
			},
		})
	}
	words := strings.Fields(strings.ReplaceAll(text, ", ", ","))
	before := len(c.rules)
	if len(words) < 2 {
		invalid(`it needs a code and a reason, as in "# ` + marker + ` CODE reason"`)
		return nil
	}

	for code := range strings.SplitSeq(strings.TrimSuffix(words[0], ":"), ",") {
		if docs.Code(code) == "" {
			invalid(UnknownCode(code))
			continue
		}
		c.rules = append(c.rules, &rule{at: at, code: finding.Code(code), covered: covered})
	}

	return c.rules[before:]
}
