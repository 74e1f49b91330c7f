package config

import (
	"bytes"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const ignoreMarker = "portcullis:ignore"

var (
	// ignoreComment matches "# portcullis:ignore CODE reason". It captures the "#" and the text after the marker.
	ignoreComment = regexp.MustCompile(`(?:^|\s)(#)\s*` + ignoreMarker + `\b(.*)`)
	// quotedString matches a YAML string in double or single quotes, in which a "#" starts no comment.
	quotedString = regexp.MustCompile(`(?:^|[\s\[{,])(?:"(?:\\.|[^"\\])*"|'(?:''|[^'])*')`)
)

// ignoreComments collects the comments with which users accept a finding in place:
//
//	legacy: true # portcullis:ignore UnknownValue,TableReplaced needed for a rollback
//
// A comment after content applies to its own line. A comment that stands alone applies to the next line with content.
type ignoreComments struct {
	// rules has a rule for each valid code of each comment.
	rules  []*ignoreRule
	byLine rulesByLine
	// invalid holds the warnings about malformed comments.
	invalid      []repo.Located
	scannedFiles map[string]bool
	// byFile has the comments that apply to a line, in the order of each file.
	byFile map[string][]writtenComment
}

// writtenComment identifies an ignore comment in both revisions of a file, although its line number may change.
type writtenComment struct {
	// arguments has one code of the comment, and its reason.
	arguments string
	// target is the line that the comment applies to, without indentation.
	target string
}

func newIgnoreComments() *ignoreComments {
	return &ignoreComments{
		byLine:       rulesByLine{},
		scannedFiles: map[string]bool{},
		byFile:       map[string][]writtenComment{},
	}
}

// rulesByLine indexes rules by the line that they apply to. Its keys have no column.
type rulesByLine map[repo.Position][]*ignoreRule

func (r rulesByLine) forLine(position repo.Position) []*ignoreRule {
	return r[repo.Position{File: path.Clean(position.File), Line: position.Line}]
}

// readIgnoreComments scans the YAML files below checkedPaths, and every other file that has a finding.
func readIgnoreComments(
	snapshot *repo.Snapshot, result *lint.Result, checkedPaths []string, isExcluded func(string) bool,
) *ignoreComments {
	comments := newIgnoreComments()
	for _, root := range checkedPaths {
		walkYAMLFiles(snapshot.Files, root, isExcluded, func(name string) {
			comments.scanFile(snapshot.DisplayPath(name), readText(snapshot.Files, name))
		})
	}

	// Only the files scanned so far were checked completely, so only their comments can be reported as unused.
	for _, rule := range comments.rules {
		rule.fullyChecked = true
	}

	for _, entry := range result.Entries {
		comments.scanFilesWithFindings(snapshot, entry)
	}

	return comments
}

// walkYAMLFiles visits the YAML files at or below root. It skips hidden folders and excluded paths.
func walkYAMLFiles(files fs.FS, root string, isExcluded func(string) bool, visit func(name string)) {
	// Errors are ignored, because loading the repository has already reported unreadable paths.
	_ = fs.WalkDir(files, root, func(name string, entry fs.DirEntry, _ error) error {
		if entry == nil {
			return nil
		}

		isSubfolder := entry.IsDir() && name != root
		isHidden := strings.HasPrefix(entry.Name(), ".")
		if isSubfolder && (isHidden || isExcluded(name)) {
			return fs.SkipDir
		}

		isYAML := path.Ext(name) == ".yaml" || path.Ext(name) == ".yml"
		if entry.Type().IsRegular() && isYAML && !isExcluded(name) {
			visit(name)
		}
		return nil
	})
}

// scanFilesWithFindings scans the files that an entry's findings point at.
func (c *ignoreComments) scanFilesWithFindings(snapshot *repo.Snapshot, entry *lint.Entry) {
	for _, f := range entry.Findings {
		if c.scannedFiles[path.Clean(f.File)] {
			continue
		}

		name, inRepository := snapshot.Inside(f.File)
		isExternal := !inRepository || f.File == "stdin"
		switch {
		case isExternal && f.File == entry.Document.File:
			c.scanFile(f.File, entry.Document.FileText())
		case inRepository:
			c.scanFile(f.File, readText(snapshot.Files, name))
		}
	}
}

// scanFile records the ignore comments of a file, unless the file was scanned before.
func (c *ignoreComments) scanFile(file string, text []byte) {
	file = path.Clean(file)
	if c.scannedFiles[file] {
		return
	}
	c.scannedFiles[file] = true

	if !bytes.Contains(text, []byte(ignoreMarker)) {
		return
	}

	var pending []*ignoreRule // These rules wait for a line with content.
	for i, line := range strings.Split(string(text), "\n") {
		if column, arguments, found := findIgnoreComment(line); found {
			rules := c.parseComment(repo.Position{File: file, Line: i + 1, Column: column}, arguments)
			c.rules = append(c.rules, rules...)
			pending = append(pending, rules...)
		}

		content := strings.TrimSpace(line)
		hasContent := content != "" && content != "---" && content[0] != '#'
		if hasContent && len(pending) > 0 {
			c.byLine[repo.Position{File: file, Line: i + 1}] = pending
			for _, rule := range pending {
				rule.comment.target = content
				c.byFile[file] = append(c.byFile[file], rule.comment)
			}
			pending = nil
		}
	}
}

// findIgnoreComment returns the column at which an ignore comment starts, and the text after its marker.
func findIgnoreComment(line string) (column int, arguments string, found bool) {
	match := ignoreComment.FindStringSubmatchIndex(line)
	if match == nil {
		return 0, "", false
	}
	commentStart := match[2]
	argumentsStart := match[4]

	for _, quoted := range quotedString.FindAllStringIndex(line, -1) {
		if quoted[0] < commentStart && commentStart < quoted[1] {
			return 0, "", false
		}
	}

	return commentStart + 1, line[argumentsStart:], true
}

// parseComment turns "CODE[,CODE] reason" into a rule for each code, and records a warning for each mistake.
func (c *ignoreComments) parseComment(position repo.Position, arguments string) []*ignoreRule {
	words := strings.Fields(strings.ReplaceAll(arguments, ", ", ","))
	if len(words) < 2 {
		c.addInvalid(position, `it needs a code and a reason, as in "# `+ignoreMarker+` CODE reason"`)
		return nil
	}

	var rules []*ignoreRule
	codes := strings.TrimSuffix(words[0], ":")
	for code := range strings.SplitSeq(codes, ",") {
		if docs.Code(code) == "" {
			c.addInvalid(position, UnknownCode(code))
			continue
		}
		comment := writtenComment{arguments: code + " " + strings.Join(words[1:], " ")}
		rules = append(rules, &ignoreRule{position: position, code: finding.Code(code), comment: comment})
	}

	return rules
}

func (c *ignoreComments) addInvalid(position repo.Position, reason string) {
	c.invalid = append(c.invalid, repo.Located{
		Position: position,
		Severity: finding.Warning,
		Code:     finding.IgnoreInvalid,
		Message:  "the ignore has no effect: " + reason,
	})
}

// readText returns a file's text, decoded according to its byte order mark.
// Like the repository loader, it skips irregular and oversized files.
func readText(files fs.FS, name string) []byte {
	const maxFileBytes = 64 << 20

	info, err := fs.Stat(files, name)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxFileBytes {
		return nil
	}

	// Text that cannot be read or decoded simply contributes no ignores.
	text, _ := fs.ReadFile(files, name)
	text, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), text)
	return text
}
