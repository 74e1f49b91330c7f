package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// Reference returns the text of docs/reference/cli.md, and the commands that have no example.
func Reference() (text string, withoutExample []string) {
	var b strings.Builder
	b.WriteString("<!-- Generated from the help texts by task test:golden. Do not edit. -->\n\n# Command reference\n")
	var write func(cmd *cobra.Command)
	write = func(cmd *cobra.Command) {
		if !cmd.HasParent() {
			fmt.Fprintf(&b, "\n%s See [output.md](output.md) for the formats.\n\n```text\n%s```\n", cmd.Long, cmd.PersistentFlags().FlagUsages())
		} else if !cmd.HasSubCommands() {
			if cmd.Example == "" {
				withoutExample = append(withoutExample, cmd.CommandPath())
			}
			fmt.Fprintf(&b, "\n## %s\n\n%s\n\n```text\nUsage:\n  %s\n\nExamples:\n%s\n",
				strings.TrimPrefix(cmd.CommandPath(), "portcullis "), cmp.Or(cmd.Long, cmd.Short+"."), cmd.UseLine(), cmd.Example)
			if cmd.HasAvailableLocalFlags() {
				b.WriteString("\nFlags:\n" + cmd.LocalFlags().FlagUsages())
			}
			b.WriteString("```\n")
		}
		for _, below := range cmd.Commands() {
			write(below)
		}
	}
	write((&command{Env: Env{Name: "portcullis"}, options: defaultOptions()}).root())
	return b.String(), withoutExample
}
