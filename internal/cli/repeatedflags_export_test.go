package cli

import (
	"strings"

	"github.com/spf13/cobra"
)

// Commands returns every command that has no subcommands.
func Commands() []*cobra.Command {
	return commandsBelow((&command{Name: "portcullis", options: defaultOptions()}).root())
}

func commandsBelow(parent *cobra.Command) []*cobra.Command {
	if !parent.HasSubCommands() {
		return []*cobra.Command{parent}
	}

	var commands []*cobra.Command
	for _, cmd := range parent.Commands() {
		commands = append(commands, commandsBelow(cmd)...)
	}
	return commands
}

// NotesOnFlags parses a command line without running its command, and returns standard error followed by any error.
func NotesOnFlags(args []string) string {
	var stderr strings.Builder
	root := (&command{Name: "portcullis", Stderr: &stderr, options: defaultOptions()}).root()
	for _, cmd := range commandsBelow(root) {
		cmd.RunE = func(*cobra.Command, []string) error { return nil }
	}

	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		stderr.WriteString(err.Error())
	}
	return stderr.String()
}
