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
			if strings.HasPrefix(b, "```") {
				out = append(out, b)
			} else if !strings.HasPrefix(b, "<!--") {
				out = append(out, linksFromRoot(b, page))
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
	return strings.NewReplacer("`", "", "**Fix:**", "Fix:", "docs/../", "").Replace(text)
}

// Codes returns the documented finding codes, sorted.
func Codes() []string {
	var out []string
	eachEntry(func(_, code, _ string) { out = append(out, code) })
	slices.Sort(out)
	return out
}

// Code returns what the manual says of a code, as Markdown without the examples; empty for one that it does not explain.
func Code(code string) string {
	var paragraphs []string
	for _, b := range blocks(code) {
		if strings.HasPrefix(b, "|") {
			paragraphs = append(paragraphs, b)
		} else if !strings.HasPrefix(b, "```") {
			paragraphs = append(paragraphs, strings.ReplaceAll(b, "\n", " "))
		}
	}
	return strings.Join(paragraphs, "\n\n")
}

// Plain is Code without Markdown. A link becomes its text and the path of its page.
func Plain(code string) string {
	return withoutMarkdown(Code(code))
}

// Entry returns the whole entry of a code for a terminal: Plain with the examples, indented, and the path of its page.
func Entry(code string) string {
	var parts []string
	for _, b := range blocks(code) {
		switch {
		case strings.HasPrefix(b, "```"):
			lines := strings.Split(b, "\n")
			parts = append(parts, "    "+strings.Join(lines[1:len(lines)-1], "\n    "))
		case strings.HasPrefix(b, "|"):
			parts = append(parts, withoutMarkdown(b))
		default:
			parts = append(parts, withoutMarkdown(strings.ReplaceAll(b, "\n", " ")))
		}
	}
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
