package compare

import (
	"slices"
	"strings"
	"unicode"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxMentionLength limits the counted text, so that a long run of dots in a template takes linear time.
const maxMentionLength = 256

// mentionChange tells which keys the templates of a Helm chart mention less often after an upgrade.
//
// Fewer mentions are a cheap hint that the new chart has stopped reading a value. A values file has hundreds of keys,
// so the hint selects the few that are worth a trial render.
type mentionChange struct {
	before keyMentions
	after  keyMentions
}

// isSuffixRarer reports whether any suffix of a value's path is mentioned less often. For web.port, it looks at
// ".Values.web.port", ".web.port" and ".port".
func (c mentionChange) isSuffixRarer(path values.Path) bool {
	keys := slices.Concat([]string{"Values"}, []string(path))
	for i := range keys {
		if c.isRarer(strings.Join(keys[i:], ".")) {
			return true
		}
	}

	return false
}

// isParentRarer reports whether a map around a value is mentioned less often. For web.port, it looks at ".web" and
// ".Values.web".
func (c mentionChange) isParentRarer(path values.Path) bool {
	return slices.ContainsFunc(parentPath(path), c.isRarer) || c.isRarer("Values."+path[0])
}

// isMapRarer reports whether the full path of a map, such as ".Values.web.ingress", is mentioned less often.
// The map "global" never counts, because its keys have nothing in common.
func (c mentionChange) isMapRarer(path values.Path) bool {
	if len(path) == 0 || lastKey(path) == "global" {
		return false
	}
	if c.isRarer("Values." + strings.Join(path, ".")) {
		return true
	}

	// The first key may name a subchart, whose templates write the path without that key.
	pathInSubchart := path[1:]

	return len(pathInSubchart) > 0 && c.isRarer("Values."+strings.Join(pathInSubchart, "."))
}

func (c mentionChange) isRarer(text string) bool {
	return c.after.count(text) < c.before.count(text)
}

// keyMentions counts the text that follows each dot in the templates of a chart.
// ".Values.web.port" counts for "Values.web.port", "web.port" and "port".
type keyMentions struct {
	counts map[string]int
	// sorted has the keys of counts in order, for a search by prefix.
	sorted []string
}

// mentionsIn counts the mentions in all files below the chart's templates folders.
func mentionsIn(c *chart.Chart) keyMentions {
	mentions := keyMentions{counts: map[string]int{}}
	for _, file := range c.Files() {
		if !strings.Contains(file.Name, "templates/") {
			continue
		}

		for word := range strings.FieldsFuncSeq(string(file.Data), isPathDelimiter) {
			mentions.add(word)
		}
	}
	slices.Sort(mentions.sorted)

	return mentions
}

// isPathDelimiter reports whether a character cannot be a part of a path such as .Values.web.port.
func isPathDelimiter(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' && r != '_' && r != '-'
}

// add counts the text after each dot of a word.
func (m *keyMentions) add(word string) {
	for {
		_, rest, hasDot := strings.Cut(word, ".")
		if !hasDot {
			return
		}

		mention := rest[:min(len(rest), maxMentionLength)]
		if m.counts[mention] == 0 {
			m.sorted = append(m.sorted, mention)
		}
		m.counts[mention]++
		word = rest
	}
}

// count returns the number of mentions that start with a prefix.
func (m *keyMentions) count(prefix string) int {
	first, _ := slices.BinarySearch(m.sorted, prefix)

	total := 0
	for _, mention := range m.sorted[first:] {
		if !strings.HasPrefix(mention, prefix) {
			break
		}
		total += m.counts[mention]
	}

	return total
}
