package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Reference returns the text of docs/reference/cli.md, and the commands that have no example.
// TestGoldenReference compares the page with it.
func Reference() (text string, withoutExample []string) {
	root := (&command{Name: "portcullis", options: defaultOptions()}).root()

	var page strings.Builder
	page.WriteString("<!-- Generated from the help texts by task test:golden. Do not edit. -->\n\n# CLI reference\n")
	fmt.Fprintf(&page, "\n%s.\n\n```text\n%s\n```\n", rootSummary, rootExamples)
	fmt.Fprintf(&page, "\n%s See [output.md](output.md) for the formats.\n", rootExitCodes)
	fmt.Fprintf(&page, "\n```text\n%s```\n", root.PersistentFlags().FlagUsagesWrapped(finding.Width))

	for _, cmd := range documentedCommands(root) {
		writeReferenceSection(&page, cmd)
		if cmd.Example == "" {
			withoutExample = append(withoutExample, cmd.CommandPath())
		}
	}

	return page.String(), withoutExample
}

// documentedCommands returns the commands that are not hidden and have no subcommands.
func documentedCommands(parent *cobra.Command) []*cobra.Command {
	if parent.Hidden {
		return nil
	}
	if !parent.HasSubCommands() {
		return []*cobra.Command{parent}
	}

	var commands []*cobra.Command
	for _, cmd := range parent.Commands() {
		commands = append(commands, documentedCommands(cmd)...)
	}

	return commands
}

// writeReferenceSection writes the heading and the help of one command.
func writeReferenceSection(page *strings.Builder, cmd *cobra.Command) {
	heading := strings.TrimPrefix(cmd.CommandPath(), "portcullis ")
	fmt.Fprintf(page, "\n## %s\n\n%s\n", heading, cmp.Or(cmd.Long, cmd.Short+"."))

	fmt.Fprintf(page, "\n```text\nUsage:\n  %s\n\nExamples:\n%s\n", cmd.UseLine(), cmd.Example)
	if len(cmd.Aliases) > 0 {
		fmt.Fprintf(page, "\nAliases:\n  %s\n", cmd.NameAndAliases())
	}
	if cmd.HasAvailableLocalFlags() {
		page.WriteString("\nFlags:\n" + cmd.LocalFlags().FlagUsagesWrapped(finding.Width))
	}

	page.WriteString("```\n")
}
