// Package docs carries docs/codes.md, so that reports explain a code in the words of the documents.
package docs

import (
	_ "embed"
	"strings"
)

//go:embed codes.md
var codes string

// Code returns what docs/codes.md says of a code, as Markdown without the examples; empty for one that it does not explain.
func Code(code string) string {
	_, section, _ := strings.Cut(codes, "\n### "+code+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	var paragraphs []string
	for paragraph := range strings.SplitSeq(strings.TrimSpace(section), "\n\n") {
		if paragraph != "" && !strings.HasPrefix(paragraph, "    ") {
			paragraphs = append(paragraphs, strings.ReplaceAll(strings.TrimSpace(paragraph), "\n", " "))
		}
	}
	return strings.Join(paragraphs, "\n\n")
}
