package report

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Plain makes text from a repository or a chart safe for a terminal and a CI log. It escapes
// control characters other than newline and tab, and breaks up what GitHub Actions and Azure
// Pipelines would run as a command.
func Plain(text string) string {
	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	for i, line := range lines {
		lines[i] = withoutCICommands(finding.Escape(line))
	}
	return strings.Join(lines, "\n")
}

func withoutCICommands(line string) string {
	if strings.HasPrefix(strings.TrimSpace(line), "::") {
		line = strings.Replace(line, "::", `\::`, 1)
	}
	return strings.ReplaceAll(strings.ReplaceAll(line, "##[", `##\[`), "##vso[", `##vso\[`)
}

// oneLine is Plain for a name, which must not start a new line.
func oneLine(text string) string { return Plain(strings.ReplaceAll(text, "\n", `\n`)) }
