package report

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Plain makes untrusted text from a repository or a chart safe to print in a terminal or a CI log.
// It escapes control characters other than newline and tab, and any text that a CI runner would take for a command.
func Plain(text string) string {
	text = strings.ReplaceAll(text, "\r\n", "\n")

	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = escapeCICommands(finding.Escape(line))
	}
	return strings.Join(lines, "\n")
}

// oneLine is like Plain, but also escapes newlines. It is used for names, which must not start a new line of output.
func oneLine(text string) string {
	return Plain(strings.ReplaceAll(text, "\n", `\n`))
}

// escapeCICommands inserts a backslash into the log commands of GitHub Actions and Azure Pipelines.
func escapeCICommands(line string) string {
	// A command such as "::add-mask::text" counts only at the start of a line, so the address "[::1]" stays intact.
	if strings.HasPrefix(strings.TrimSpace(line), "::") {
		line = strings.Replace(line, "::", `\::`, 1)
	}

	// A command such as "##[error]" is escaped anywhere in the line.
	line = strings.ReplaceAll(line, "##[", `##\[`)
	return strings.ReplaceAll(line, "##vso[", `##vso\[`)
}
