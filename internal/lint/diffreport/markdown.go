package diffreport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const (
	// reservedBytes is kept free for the closing notes, and for the marker that identifies a review comment.
	reservedBytes = 256
	// onlySourceCodeMarker tells ci/review.sh that the page is no reason to open a comment.
	onlySourceCodeMarker = "<!-- portcullis: only source code -->"
	// maxExcerptLines is the number of lines that a shortened diff shows for each object.
	maxExcerptLines = 12
)

// formatMarkdown returns a diff as a merge request comment of at most maxBytes.
// The sections are written in order of importance, so hazards are the last content to be shortened.
func formatMarkdown(change *compare.Diff, maxBytes int) string {
	page := markdownPage{budget: maxBytes - reservedBytes}
	page.addIntroduction(change)

	omittedHazards := page.addSection("Hazards", toBlocks(hazards(change), hazardBlock))
	if !page.shortened {
		page.addDetails(change)
	}

	if omittedHazards > 0 {
		page.WriteString("\n**" + countNoun(omittedHazards, "more hazard") + " did not fit.**\n")
	}
	if page.shortened {
		page.WriteString("\nShortened to fit. The same diff with `-o html` shows everything.\n")
	}

	return page.String()
}

// markdownPage builds a page within a size limit.
type markdownPage struct {
	strings.Builder
	// budget is the size in bytes up to which sections may fill the page.
	budget int
	// shortened is set once a block has been abbreviated or left out.
	shortened bool
}

// block holds the alternative texts for one item, from the least to the most detailed.
// All blocks of a section have the same number of alternatives.
type block []string

// addIntroduction writes the title, the summary and the notes about changed files.
func (p *markdownPage) addIntroduction(change *compare.Diff) {
	p.WriteString("### Portcullis\n\n" + summaryLine(change) + ".\n")
	if sentence := standInSentence(change); sentence != "" {
		p.WriteString("\n" + sentence + "\n")
	}

	// Long lists of files are only counted, to leave room for the hazards.
	maxNamesBytes := p.budget / 8
	for _, line := range change.Paths.Lines() {
		names := codeSpan(line.Names())
		if len(names) > maxNamesBytes {
			names = countNoun(len(line.Files), "file")
		}
		p.WriteString("\n" + line.Label + names + "\n")
	}

	if isEmpty(change) && change.Paths.OnlySourceCode() {
		p.WriteString("\n" + onlySourceCodeMarker + "\n")
	}
}

// addDetails writes the sections that follow the hazards.
func (p *markdownPage) addDetails(change *compare.Diff) {
	p.addSection("Not checked", toBlocks(notChecked(change), notCheckedBlock))
	for _, list := range overviewLists(change) {
		p.addSection(list.Title, toBlocks(list.Items, listItemBlock))
	}

	// The changes may refer to the "Images" list only if that list is known to be complete.
	var listedTags []tagChange
	if !p.shortened {
		listedTags = distinctTagChanges(change)
	}

	releases := toBlocks(change.Releases, func(release compare.Release) block {
		return releaseBlock(release, listedTags)
	})
	p.addSection("Changes", releases)
}

// addSection writes as many blocks as fit in their shortest form, and spends the remaining room on more detail.
// It returns the number of blocks that were left out.
func (p *markdownPage) addSection(title string, blocks []block) (omitted int) {
	heading := "\n#### " + title + "\n\n"
	room := p.budget - p.Len() - len(heading)

	fitting := 0
	for _, alternatives := range blocks {
		shortest := alternatives[0]
		if len(shortest) > room {
			p.shortened = true
			break
		}
		room -= len(shortest)
		fitting++
	}

	if fitting > 0 {
		p.WriteString(heading)
		p.writeExpanded(blocks[:fitting], room)
	}
	return len(blocks) - fitting
}

// writeExpanded writes blocks with as much detail as spareBytes allows beyond their shortest forms.
// It raises the detail one level at a time, and expands the smallest blocks first.
func (p *markdownPage) writeExpanded(blocks []block, spareBytes int) {
	chosen := make([]string, len(blocks))
	order := make([]int, len(blocks))
	for i := range blocks {
		chosen[i] = blocks[i][0]
		order[i] = i
	}

	for level := 1; level < len(blocks[0]); level++ {
		slices.SortStableFunc(order, func(a, b int) int {
			return cmp.Compare(len(blocks[a][level]), len(blocks[b][level]))
		})

		for _, i := range order {
			extraBytes := len(blocks[i][level]) - len(chosen[i])
			if extraBytes > spareBytes {
				p.shortened = true
				continue
			}
			spareBytes -= extraBytes
			chosen[i] = blocks[i][level]
		}
	}

	p.WriteString(strings.Join(chosen, ""))
}

func toBlocks[T any](items []T, toBlock func(T) block) []block {
	blocks := make([]block, len(items))
	for i, item := range items {
		blocks[i] = toBlock(item)
	}
	return blocks
}

func listItemBlock(item string) block {
	return block{"- " + codeSpan(item) + "\n"}
}

func hazardBlock(hazard compare.Hazard) block {
	return findingBlock("- **"+hazard.Severity+"** ", hazard)
}

func notCheckedBlock(hazard compare.Hazard) block {
	return findingBlock("- ", hazard)
}

// findingBlock offers a finding as its code and position, with its message, and with its full explanation.
func findingBlock(prefix string, hazard compare.Hazard) block {
	heading := prefix + hazard.Code + " at " + codeSpan(formatPosition(hazard))
	withMessage := heading + ": " + codeSpan(oneLineDescription(hazard))

	var full strings.Builder
	full.WriteString(heading + "\n")
	for line := range strings.Lines(fencedCode("text", fullDescription(hazard))) {
		full.WriteString("  " + line) // The indentation keeps the code inside its list item.
	}

	return block{heading + "\n", withMessage + "\n", full.String()}
}

// releaseBlock offers a release as its title, with its object names, with an excerpt per object, and in full.
func releaseBlock(release compare.Release, listedTags []tagChange) block {
	heading := codeSpan(releaseTitle(release)) + "\n\n"
	if len(release.Objects) == 0 {
		return block{heading, heading, heading, heading}
	}

	var names, excerpts, full []string
	for _, object := range release.Objects {
		lines := objectDiffLines(object, listedTags)
		names = append(names, lines[0])
		full = append(full, lines...)

		excerpts = append(excerpts, lines[:min(maxExcerptLines, len(lines))]...)
		if omitted := len(lines) - maxExcerptLines; omitted > 0 {
			excerpts = append(excerpts, "# "+countNoun(omitted, "more line"))
		}
	}

	opening := heading + "<details><summary>" + countNoun(len(release.Objects), "object") + "</summary>\n\n"
	collapsible := func(lines []string) string {
		return opening + fencedCode("diff", lines) + "\n</details>\n\n"
	}
	return block{heading, collapsible(names), collapsible(excerpts), collapsible(full)}
}

// objectDiffLines returns a line that names an object, followed by the diff of each changed field.
// It does not repeat the tag changes that are listed under "Images".
func objectDiffLines(object compare.Object, listedTags []tagChange) []string {
	lines := []string{"@@ " + object.Change + " " + object.String() + " @@"}
	for _, field := range object.Fields {
		heading := "# " + fieldHeading(field)
		if changesOnlyByTag(field, listedTags) {
			lines = append(lines, heading+": the new tag, see Images")
			continue
		}

		lines = append(lines, heading)
		lines = append(lines, field.Lines...)
	}

	return lines
}

// codeSpan returns text as inline code, in which links, mentions and HTML have no effect.
func codeSpan(text string) string {
	text = plainLine(text)
	delimiter := backtickDelimiter(text, 1)
	if len(delimiter) > 1 {
		text = " " + text + " " // A backtick at either end must not join the delimiter.
	}
	return delimiter + text + delimiter
}

// fencedCode returns lines as a code block that their content cannot close.
func fencedCode(language string, lines []string) string {
	const minFenceLength = 3

	var body strings.Builder
	for _, line := range lines {
		body.WriteString(plainLine(line) + "\n")
	}

	fence := backtickDelimiter(body.String(), minFenceLength)
	return fence + language + "\n" + body.String() + fence + "\n"
}

// backtickDelimiter returns at least minLength backticks, and more than text contains in a row.
func backtickDelimiter(text string, minLength int) string {
	length := minLength
	for backticks := range strings.FieldsFuncSeq(text, func(r rune) bool { return r != '`' }) {
		length = max(length, len(backticks)+1)
	}
	return strings.Repeat("`", length)
}
