package compare

import (
	"slices"
	"strings"
	"unicode"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// keyMentions counts the text that follows each dot in the templates of a chart.
// ".Values.web.port" counts for "Values.web.port", "web.port" and "port".
type keyMentions struct {
	counts map[string]int
	// sorted has the keys of counts.
	sorted []string
}

func mentionsIn(c *chart.Chart) keyMentions {
	mentions := keyMentions{counts: map[string]int{}}
	for _, file := range c.Files() {
		if !strings.Contains(file.Name, "templates/") {
			continue
		}

		for word := range strings.FieldsFuncSeq(string(file.Data), endsPath) {
			mentions.add(word)
		}
	}
	slices.Sort(mentions.sorted)

	return mentions
}

func endsPath(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' && r != '_' && r != '-'
}

// maxMention bounds the counted text, so that a long run of dots takes linear time.
const maxMention = 256

func (m *keyMentions) add(word string) {
	for {
		_, rest, hasDot := strings.Cut(word, ".")
		if !hasDot {
			return
		}

		mention := rest[:min(len(rest), maxMention)]
		if m.counts[mention] == 0 {
			m.sorted = append(m.sorted, mention)
		}
		m.counts[mention]++
		word = rest
	}
}

// count returns how often a text follows a dot.
func (m *keyMentions) count(text string) int {
	first, _ := slices.BinarySearch(m.sorted, text)

	total := 0
	for _, mention := range m.sorted[first:] {
		if !strings.HasPrefix(mention, text) {
			break
		}
		total += m.counts[mention]
	}

	return total
}

// mentionChange tells which keys the templates name less often after an upgrade.
type mentionChange struct {
	before, after keyMentions
}

func (c mentionChange) isRarer(text string) bool {
	return c.after.count(text) < c.before.count(text)
}

// endIsRarer asks about each end of a path, such as ".port" and ".web.port".
func (c mentionChange) endIsRarer(path values.Path) bool {
	keys := slices.Concat([]string{"Values"}, []string(path))
	for i := range keys {
		if c.isRarer(strings.Join(keys[i:], ".")) {
			return true
		}
	}

	return false
}

// parentIsRarer asks about the maps around a value.
func (c mentionChange) parentIsRarer(path values.Path) bool {
	return slices.ContainsFunc(path[:len(path)-1], c.isRarer) || c.isRarer("Values."+path[0])
}

// mapIsRarer asks about the whole path of a map, as the chart or one of its dependencies writes it.
// The map global itself is left out, because its keys have nothing in common.
func (c mentionChange) mapIsRarer(path values.Path) bool {
	if len(path) == 0 || path[len(path)-1] == "global" {
		return false
	}
	if c.isRarer("Values." + strings.Join(path, ".")) {
		return true
	}

	inDependency := path[1:]
	return len(inDependency) > 0 && c.isRarer("Values."+strings.Join(inDependency, "."))
}
