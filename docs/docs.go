// Package docs carries docs/codes*.md, so that reports explain a code in the words of the documents.
package docs

import (
	"embed"
	"regexp"
	"slices"
	"strings"
)

//go:embed codes*.md
var pages embed.FS

// codes returns the text of all pages.
func codes() string {
	var all []byte
	entries, _ := pages.ReadDir(".") // Embedded files can always be read.
	for _, entry := range entries {
		text, _ := pages.ReadFile(entry.Name())
		all = append(append(all, "\n#\n"...), text...)
	}
	return string(all)
}

// Codes returns the documented finding codes, sorted.
func Codes() []string {
	var out []string
	for line := range strings.Lines(codes()) {
		if code, ok := strings.CutPrefix(line, "### "); ok {
			out = append(out, strings.TrimSpace(code))
		}
	}
	slices.Sort(out)
	return out
}

// Code returns what docs/codes*.md says of a code, as Markdown without the examples; empty for one that it does not explain.
func Code(code string) string {
	_, section, _ := strings.Cut(codes(), "\n### "+code+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	var paragraphs []string
	for paragraph := range strings.SplitSeq(strings.TrimSpace(section), "\n\n") {
		if paragraph != "" && !strings.HasPrefix(paragraph, "    ") {
			paragraphs = append(paragraphs, strings.ReplaceAll(strings.TrimSpace(paragraph), "\n", " "))
		}
	}
	return strings.Join(paragraphs, "\n\n")
}

// Plain is Code without Markdown. A link becomes its text and the path of its page.
func Plain(code string) string {
	text := regexp.MustCompile(`\[([^\]]+)\]\(([^):]+)\)`).ReplaceAllString(Code(code), "$1 (docs/$2)")
	return strings.NewReplacer("`", "", "**Fix:**", "Fix:", "docs/../", "").Replace(text)
}

// Summary returns the first sentence of Plain.
func Summary(code string) string {
	paragraph, _, _ := strings.Cut(Plain(code), "\n")
	first, _, _ := strings.Cut(paragraph, ". ")
	return strings.TrimSuffix(first, ".") + "."
}
