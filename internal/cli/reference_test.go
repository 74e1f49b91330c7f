package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Reference returns the text of docs/reference/cli.md, and the commands that have no example.
func Reference() (text string, withoutExample []string) {
	var b strings.Builder
	b.WriteString("<!-- Generated from the help texts by task test:golden. Do not edit. -->\n\n# CLI reference\n")
	var write func(cmd *cobra.Command)
	write = func(cmd *cobra.Command) {
		if cmd.Hidden {
			return
		}

		if !cmd.HasParent() {
			fmt.Fprintf(&b, "\n%s.\n\n```text\n%s\n```\n", rootSummary, rootExamples)
			fmt.Fprintf(&b, "\n%s See [output.md](output.md) for the formats.\n\n```text\n%s```\n",
				rootExitCodes, cmd.PersistentFlags().FlagUsagesWrapped(finding.Width))
		} else if !cmd.HasSubCommands() {
			if cmd.Example == "" {
				withoutExample = append(withoutExample, cmd.CommandPath())
			}
			fmt.Fprintf(&b, "\n## %s\n\n%s\n\n```text\nUsage:\n  %s\n\nExamples:\n%s\n",
				strings.TrimPrefix(cmd.CommandPath(), "portcullis "), cmp.Or(cmd.Long, cmd.Short+"."), cmd.UseLine(), cmd.Example)
			if len(cmd.Aliases) > 0 {
				fmt.Fprintf(&b, "\nAliases:\n  %s\n", cmd.NameAndAliases())
			}
			if cmd.HasAvailableLocalFlags() {
				b.WriteString("\nFlags:\n" + cmd.LocalFlags().FlagUsagesWrapped(finding.Width))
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
