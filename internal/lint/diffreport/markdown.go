package diffreport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// reserved is the room kept for the closing note, and for the marker of a comment.
const reserved = 256

// markOnlySourceCode tells ci/review.sh that the page is no reason to open a comment.
const markOnlySourceCode = "<!-- portcullis: only source code -->"

// block is one item in its forms, the shortest first.
type block []string

// page fills a byte budget in order of importance.
type page struct {
	strings.Builder
	budget    int
	shortened bool
}

// add writes as many blocks as fit in their shortest form, then uses the remaining room for longer
// forms, the cheapest first. It returns how many blocks were left out.
func (p *page) add(heading string, blocks []block) int {
	heading = "\n#### " + heading + "\n\n"
	room := p.budget - p.Len() - len(heading)
	var chosen []string
	var order []int
	for i, b := range blocks {
		if len(b[0]) > room {
			p.shortened = true
			break
		}
		room, chosen, order = room-len(b[0]), append(chosen, b[0]), append(order, i)
	}

	if len(chosen) == 0 {
		return len(blocks)
	}

	for form := 1; form < len(blocks[0]); form++ {
		slices.SortStableFunc(order, func(a, b int) int {
			return cmp.Compare(len(blocks[a][form]), len(blocks[b][form]))
		})
		for _, i := range order {
			if extra := len(blocks[i][form]) - len(chosen[i]); extra <= room {
				room = room - extra
				chosen[i] = blocks[i][form]
			} else {
				p.shortened = true
			}
		}
	}

	p.WriteString(heading + strings.Join(chosen, ""))
	return len(blocks) - len(chosen)
}

func markdown(d *compare.Diff, maxBytes int) string {
	p := page{budget: maxBytes - reserved}
	p.WriteString("### Portcullis\n\n" + summary(d) + ".\n")
	if sentence := standInSentence(d); sentence != "" {
		p.WriteString("\n" + sentence + "\n")
	}

	p.addPaths(d)
	if len(d.Releases)+len(d.Hazards) == 0 && d.Paths.OnlySourceCode() {
		p.WriteString("\n" + markOnlySourceCode + "\n")
	}

	omitted := p.add("Hazards", blocksOf(hazards(d), hazardBlock))
	if !p.shortened {
		p.add("Not checked", blocksOf(notChecked(d), gapBlock))
		for _, l := range overview(d) {
			p.add(l.Title, blocksOf(l.Items, func(item string) block { return block{"- " + code(item) + "\n"} }))
		}
		var listed []retag
		if !p.shortened {
			listed = retags(d)
		}
		p.add("Changes", blocksOf(d.Releases, func(r compare.Release) block { return releaseBlock(r, listed) }))
	}
	if omitted > 0 {
		p.WriteString("\n**" + count(omitted, "more hazard") + " did not fit.**\n")
	}
	if p.shortened {
		p.WriteString("\nShortened to fit. `portcullis diff -o html` shows everything.\n")
	}

	return p.String()
}

// addPaths only counts the files if their names would take the room of the hazards.
func (p *page) addPaths(d *compare.Diff) {
	for _, line := range d.Paths.Lines() {
		names := code(line.Names())
		if len(names) > p.budget/8 {
			names = count(len(line.Files), "file")
		}
		p.WriteString("\n" + line.Label + names + "\n")
	}
}

func blocksOf[T any](items []T, forms func(T) block) []block {
	out := make([]block, len(items))
	for i, item := range items {
		out[i] = forms(item)
	}
	return out
}

func hazardBlock(h compare.Hazard) block { return findingBlock("- **"+h.Severity+"** ", h) }

func gapBlock(h compare.Hazard) block { return findingBlock("- ", h) }

func findingBlock(start string, h compare.Hazard) block {
	head := start + h.Code + " at " + code(position(h))
	stated := head + ": " + code(statement(h))

	var full strings.Builder
	full.WriteString(head + "\n")
	for line := range strings.Lines(fenced("text", layout(h))) {
		full.WriteString("  " + line) // The indentation keeps the block inside its list item.
	}
	return block{head + "\n", stated + "\n", full.String()}
}

// releaseBlock does not repeat the tags that are listed under Images.
func releaseBlock(r compare.Release, listed []retag) block {
	head := code(title(r)) + "\n\n"
	if len(r.Objects) == 0 {
		return block{head, head, head, head}
	}

	const excerptLines = 12
	var names, excerpt, all []string
	for _, o := range r.Objects {
		lines := []string{"@@ " + o.Change + " " + o.String() + " @@"}
		for _, f := range o.Fields {
			heading := "# " + strings.TrimSpace(f.Path+"  "+causes(f))
			if onlyRetags(f, listed) {
				lines = append(lines, heading+": the new tag, see Images")
			} else {
				lines = append(append(lines, heading), f.Lines...)
			}
		}

		names, all = append(names, lines[0]), append(all, lines...)
		excerpt = append(excerpt, lines[:min(excerptLines, len(lines))]...)
		if more := len(lines) - excerptLines; more > 0 {
			excerpt = append(excerpt, "# "+count(more, "more line"))
		}
	}

	details := func(lines []string) string {
		return head + "<details><summary>" + count(
			len(r.Objects),
			"object",
		) + "</summary>\n\n" + fenced(
			"diff",
			lines,
		) + "\n</details>\n\n"
	}
	return block{head, details(names), details(excerpt), details(all)}
}

// code returns a code span, in which links, mentions and HTML have no effect.
func code(text string) string {
	text = plain(text)
	ticks := delimiter(text, 1)
	if len(ticks) > 1 {
		text = " " + text + " "
	}
	return ticks + text + ticks
}

func fenced(language string, lines []string) string {
	var body strings.Builder
	for _, line := range lines {
		body.WriteString(plain(line) + "\n")
	}
	fence := delimiter(body.String(), 3)
	return fence + language + "\n" + body.String() + fence + "\n"
}

// delimiter returns more backticks than the text has in a row.
func delimiter(text string, length int) string {
	for run := range strings.FieldsFuncSeq(text, func(r rune) bool { return r != '`' }) {
		length = max(length, len(run)+1)
	}
	return strings.Repeat("`", length)
}
