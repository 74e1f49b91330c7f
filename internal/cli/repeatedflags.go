package cli

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// pathValue is the value of a flag that takes one file or folder. It records every argument, because pflag would
// silently keep only the last.
type pathValue struct {
	pflag.Value
	arguments []string
}

// Set records an argument, and passes it on to the flag.
func (v *pathValue) Set(argument string) error {
	v.arguments = append(v.arguments, argument)
	return v.Value.Set(argument) //nolint:wrapcheck // pflag names the flag
}

// recordPaths prepares the flags of a command and of its subcommands for noteOverriddenPaths.
func recordPaths(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if takesOnePath(flag) {
			flag.Value = &pathValue{Value: flag.Value}
		}
	})

	for _, subcommand := range cmd.Commands() {
		recordPaths(subcommand)
	}
}

// takesOnePath reports whether a flag selects one file or folder, judging by the placeholder in its help.
func takesOnePath(flag *pflag.Flag) bool {
	_, isList := flag.Value.(pflag.SliceValue)
	placeholder, _ := pflag.UnquoteUsage(flag)
	return !isList && slices.Contains([]string{"FILE", "DIR", "REV", "REV|PATH", "CHART"}, placeholder)
}

// noteOverriddenPaths names each file or folder that a later argument of the same flag has replaced.
// That is no error, because scripts pass a default, followed by their user's flags.
func (c *command) noteOverriddenPaths(cmd *cobra.Command, _ []string) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		value, isPath := flag.Value.(*pathValue)
		if !isPath {
			return
		}

		last := value.arguments[len(value.arguments)-1]
		for _, argument := range value.arguments {
			if argument != last && argument != "" {
				c.noteOverridden(flag.Name, argument, last)
			}
		}
	})
}

func (c *command) noteOverridden(flag, earlier, later string) {
	c.logf("note: --%s %s is not used, because --%s %s follows it", flag, earlier, flag, cmp.Or(later, `""`))
}
