package remote

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Attributes reads the .gitattributes files of a revision. It runs no Git, because the revision may be a plain folder.
// It is safe for concurrent use.
type Attributes struct {
	files fs.FS
	// rulesByFolder caches the rules of each .gitattributes file.
	rulesByFolder memo.Map[string, []filterRule]
}

// filterRule is a line of .gitattributes that sets or unsets the filter, such as "secrets/** filter=git-crypt".
type filterRule struct {
	// pattern selects files, or defines a macro if it starts with macroPrefix.
	pattern string
	// filter is empty if the line unsets it.
	filter string
}

const macroPrefix = "[attr]"

// NewAttributes returns the attributes of the files, which may be nil.
func NewAttributes(files fs.FS) *Attributes { return &Attributes{files: files} }

// Encrypts reports whether Git stores a file through a filter that may encrypt it. Users name their filters freely,
// so every filter but that of Git LFS counts.
func (a *Attributes) Encrypts(name string) bool {
	if a.files == nil || !fs.ValidPath(name) {
		return false
	}

	// The last matching line of the nearest .gitattributes decides.
	for folder := name; folder != "."; {
		folder = path.Dir(folder)
		for _, rule := range slices.Backward(a.rulesIn(folder)) {
			if rule.matches(strings.TrimPrefix(name, folder+"/")) {
				return rule.filter != "" && rule.filter != "lfs"
			}
		}
	}

	return false
}

func (a *Attributes) rulesIn(folder string) []filterRule {
	return a.rulesByFolder.Get(folder, func() []filterRule {
		text := readText(a.files, path.Join(folder, ".gitattributes"))
		text = strings.TrimPrefix(text, values.ByteOrderMark)

		// Only the top file defines macros, and a line can use a macro that is defined below it.
		if folder == "." {
			return parseFilterRules(text, parseFilterRules(text, nil))
		}
		return parseFilterRules(text, a.rulesIn("."))
	})
}

// parseFilterRules returns the lines that affect the filter, directly or through a macro among the top rules.
func parseFilterRules(text string, topRules []filterRule) []filterRule {
	var rules []filterRule
	for line := range strings.Lines(text) {
		pattern, attributes := splitAttributeLine(line)
		for _, attribute := range attributes {
			isMacro := func(rule filterRule) bool { return rule.pattern == macroPrefix+attribute }
			name, value, _ := strings.Cut(attribute, "=")

			if strings.TrimLeft(name, "-!") == "filter" {
				rules = append(rules, filterRule{pattern: pattern, filter: value})
			} else if i := slices.IndexFunc(topRules, isMacro); i >= 0 {
				rules = append(rules, filterRule{pattern: pattern, filter: topRules[i].filter})
			}
		}
	}

	return rules
}

// splitAttributeLine returns no attributes for a comment or an empty line.
func splitAttributeLine(line string) (pattern string, attributes []string) {
	line = strings.TrimSpace(line)
	if line == "" || line[0] == '#' {
		return "", nil
	}

	if quoted, err := strconv.QuotedPrefix(line); err == nil && line[0] == '"' {
		pattern, _ = strconv.Unquote(quoted) // QuotedPrefix has checked the syntax.
		return pattern, strings.Fields(line[len(quoted):])
	}

	fields := strings.Fields(line)

	return fields[0], fields[1:]
}

// matches tests a path from the folder of the rule. Unlike in .gitignore, a folder does not stand for its files.
func (r filterRule) matches(name string) bool {
	if strings.HasPrefix(r.pattern, macroPrefix) {
		return false
	}
	if !strings.Contains(r.pattern, "/") {
		name = path.Base(name)
	}

	// Git has no alternatives in braces, and its tools write a space as a character class.
	glob := strings.NewReplacer("{", `\{`, "}", `\}`, "[[:space:]]", " ").Replace(r.pattern)

	return doublestar.MatchUnvalidated(strings.TrimPrefix(glob, "/"), name)
}
