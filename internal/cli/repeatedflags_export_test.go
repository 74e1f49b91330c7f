package cli

import "github.com/spf13/cobra"

// Commands returns every command that has no subcommands.
func Commands() []*cobra.Command {
	return commandsBelow((&command{Env: Env{Name: "portcullis"}, options: defaultOptions()}).root())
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
