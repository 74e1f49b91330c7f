package cli

import "github.com/spf13/cobra"

// importCommand groups the commands that write resources for something that already runs.
func (c *command) importCommand(more ...*cobra.Command) *cobra.Command {
	cmd := c.group("import", "Write resources for an existing installation", c.importHarborCommand())
	cmd.AddCommand(more...)
	return cmd
}
