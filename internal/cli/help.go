package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// minWidth is the narrowest layout. Below it, the indentation would leave no room for words.
const minWidth = 40

// width returns the column at which findings and help wrap.
func (c *command) width() int {
	if c.TerminalWidth == 0 {
		return finding.Width
	}
	return min(max(c.TerminalWidth, minWidth), finding.Width)
}

// wrapHelp makes the help of all commands fit a width. Examples stay on their lines, so that they can be copied.
func wrapHelp(root *cobra.Command, width int) {
	wrappedFlags := fmt.Sprintf(".FlagUsagesWrapped %d", width)
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages", wrappedFlags))
	if width == finding.Width {
		return // The descriptions are written for this width.
	}

	style := finding.Style{Width: width}
	printHelp := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		cmd.Short = wrapDescription(style, cmd.Short)
		cmd.Long = wrapDescription(style, cmd.Long)
		for _, below := range cmd.Commands() {
			below.Short = wrapListedSummary(style, below)
		}
		printHelp(cmd, args)
	})
}

// wrapDescription wraps each paragraph again, unless it has indented lines, which are examples.
func wrapDescription(style finding.Style, description string) string {
	paragraphs := strings.Split(description, "\n\n")
	for i, paragraph := range paragraphs {
		if strings.Contains(paragraph, "\n ") || strings.Contains(paragraph, "\t") {
			continue
		}

		lines := style.Wrap("", "", strings.ReplaceAll(paragraph, "\n", " "))
		paragraphs[i] = strings.Join(lines, "\n")
	}
	return strings.Join(paragraphs, "\n\n")
}

// wrapListedSummary wraps the summary of a command for the second column of its parent's list of commands.
func wrapListedSummary(style finding.Style, cmd *cobra.Command) string {
	const spacesAroundName = 3
	indent := strings.Repeat(" ", cmd.NamePadding()+spacesAroundName)

	lines := style.Wrap(indent, indent, cmd.Short)
	return strings.TrimSpace(strings.Join(lines, "\n"))
}
