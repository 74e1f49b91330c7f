package report

import (
	"strconv"
	"strings"
	"unicode"
)

// Plain makes text from a repository or a chart safe for a terminal and a CI log. It escapes control characters other than newline
// and tab, and breaks up what GitHub Actions and Azure Pipelines would run as a command.
func Plain(text string) string {
	var b strings.Builder
	for line := range strings.Lines(strings.ReplaceAll(text, "\r\n", "\n")) {
		if strings.HasPrefix(strings.TrimSpace(line), "::") {
			line = strings.Replace(line, "::", `\::`, 1)
		}
		for _, r := range line {
			if isControl(r) {
				b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
			} else {
				b.WriteRune(r)
			}
		}
	}
	return strings.ReplaceAll(strings.ReplaceAll(b.String(), "##[", `##\[`), "##vso[", `##vso\[`)
}

func isControl(r rune) bool {
	return r != '\n' && r != '\t' && (r < ' ' || r > '~') && unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// oneLine is Plain for a name, which must not start a new line.
func oneLine(text string) string { return Plain(strings.ReplaceAll(text, "\n", `\n`)) }
