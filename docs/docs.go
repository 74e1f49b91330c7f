// Package docs carries the manual's entries for finding codes and condition reasons, so that reports use the words of the manual.
package docs

import (
	"embed"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// codePages have a section "### CODE" for each code.
const codePages = "reference/codes/*.md"

const (
	// fence starts a fenced block.
	fence = "```"
	// outputFence starts the output of an entry's example. The input stands above it, and the fix below it.
	outputFence = fence + "text\n"
	// fixOutside starts the sentence of an entry whose fix is not an edit.
	fixOutside = "The fix lies outside "
)

//go:embed reference/codes/*.md
var pages embed.FS

var (
	relativeLink = regexp.MustCompile(`\[([^\]]+)\]\(([^):]+)\)`)
	// block matches a fenced block or a paragraph.
	block = regexp.MustCompile("(?ms)^```.*?^```$|^[^\n]+(?:\n[^\n]+)*")
)

// eachEntry calls visit with the file, code and Markdown of every entry.
func eachEntry(visit func(file, code, text string)) {
	files, _ := fs.Glob(pages, codePages) // Embedded files can always be read.
	for _, file := range files {
		text, _ := pages.ReadFile(file)
		for _, entry := range strings.Split(string(text), "\n### ")[1:] {
			entry, _, _ = strings.Cut(entry, "\n## ")
			code, body, _ := strings.Cut(entry, "\n")
			visit(file, strings.TrimSpace(code), body)
		}
	}
}

// blocks returns the paragraphs, tables and fenced blocks of a code's entry. Their links start at the folder docs.
func blocks(code string) []string {
	var out []string
	eachEntry(func(page, name, text string) {
		if name != code {
			return
		}
		for _, b := range block.FindAllString(text, -1) {
			switch {
			case isFenced(b):
				out = append(out, b)
			case strings.HasPrefix(b, "|"):
				out = append(out, linksFromRoot(b, page))
			case !strings.HasPrefix(b, "<!--"):
				out = append(out, linksFromRoot(strings.ReplaceAll(b, "\n", " "), page))
			}
		}
	})
	return out
}

// linksFromRoot rewrites the relative links of a page to start at the folder docs.
func linksFromRoot(text, page string) string {
	return relativeLink.ReplaceAllStringFunc(text, func(link string) string {
		m := relativeLink.FindStringSubmatch(link)
		if strings.HasPrefix(m[2], "#") {
			return "[" + m[1] + "](" + page + m[2] + ")"
		}
		return "[" + m[1] + "](" + path.Join(path.Dir(page), m[2]) + ")"
	})
}

// withoutMarkdown removes code marks, and turns a link into its text and the path of its page.
func withoutMarkdown(text string) string {
	text = relativeLink.ReplaceAllString(text, "$1 (docs/$2)")
	return strings.NewReplacer("`", "", "docs/../", "").Replace(text)
}

// Codes returns the documented finding codes, sorted.
func Codes() []string {
	var out []string
	eachEntry(func(_, code, _ string) { out = append(out, code) })
	slices.Sort(out)
	return out
}

func isFenced(text string) bool {
	return strings.HasPrefix(text, fence)
}

// splitAtFix returns the blocks of an entry up to its output, and the blocks from its fix on.
// An edit gets a label, because outside the page nothing else tells it from the input.
func splitAtFix(code, label string) (example, fix []string) {
	all := blocks(code)
	output := slices.IndexFunc(all, func(b string) bool { return strings.HasPrefix(b, outputFence) })
	example, fix = all[:output+1], all[output+1:]

	if len(fix) > 0 && !strings.HasPrefix(fix[0], fixOutside) {
		fix = slices.Concat([]string{label}, fix)
	}
	return example, fix
}

// ruleAndFix returns the blocks of an entry without the input and the output of its example.
func ruleAndFix(code string) []string {
	example, fix := splitAtFix(code, "Example of a fix:")
	return slices.Concat(slices.DeleteFunc(example, isFenced), fix)
}

// plainBlocks removes the Markdown from blocks. A fenced block is indented instead.
func plainBlocks(markdown []string) []string {
	plain := make([]string, len(markdown))
	for i, b := range markdown {
		if isFenced(b) {
			lines := strings.Split(b, "\n")
			plain[i] = "    " + strings.Join(lines[1:len(lines)-1], "\n    ")
		} else {
			plain[i] = withoutMarkdown(b)
		}
	}
	return plain
}

// Code returns the entry of a code as Markdown, with its fix but without the input and the output of its example.
// It is empty for a code that the manual does not explain.
func Code(code string) string {
	return strings.Join(ruleAndFix(code), "\n\n")
}

// Plain is Code without Markdown. A link becomes its text and the path of its page.
func Plain(code string) string {
	return strings.Join(plainBlocks(ruleAndFix(code)), "\n\n")
}

// Entry returns the whole entry of a code for a terminal: Plain with the examples, indented, and the path of its page.
func Entry(code string) string {
	example, fix := splitAtFix(code, "Fix:")
	parts := plainBlocks(slices.Concat(example, fix))
	eachEntry(func(page, name, _ string) {
		if name == code {
			parts = append(parts, "Manual: docs/"+page+"#"+strings.ToLower(code))
		}
	})
	return strings.Join(parts, "\n\n")
}

// Summary returns the first sentence of Plain.
func Summary(code string) string {
	paragraph, _, _ := strings.Cut(Plain(code), "\n")
	first, _, _ := strings.Cut(paragraph, ". ")
	return strings.TrimSuffix(first, ".") + "."
}
