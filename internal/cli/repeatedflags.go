package cli

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// singleValue is the value of a flag that takes one argument. It records the distinct arguments, because pflag would
// silently keep only the last.
type singleValue struct {
	pflag.Value
	arguments []string
}

// Set records an argument, and passes it on to the flag.
func (v *singleValue) Set(argument string) error {
	if !slices.Contains(v.arguments, argument) {
		v.arguments = append(v.arguments, argument)
	}
	return v.Value.Set(argument) //nolint:wrapcheck // pflag names the flag
}

// recordArguments prepares the flags of a command and of its subcommands for refuseRepeatedFlags.
func recordArguments(cmd *cobra.Command) {
	record := func(flag *pflag.Flag) {
		if !mayRepeat(flag) {
			flag.Value = &singleValue{Value: flag.Value}
		}
	}
	cmd.LocalFlags().VisitAll(record)

	for _, subcommand := range cmd.Commands() {
		recordArguments(subcommand)
	}
}

// mayRepeat reports whether a flag uses all of its arguments, or is a setting that a later argument may override.
// Scripts rely on overriding: they pass a default, followed by their user's flags.
func mayRepeat(flag *pflag.Flag) bool {
	_, isList := flag.Value.(pflag.SliceValue)
	if isList || flag.Name == "report" {
		return true
	}

	settings := []string{
		"output", "max-bytes", "request-timeout", "server-side", "namespace", "context", "kube-context",
		"version", "kube-version", "chart-version", "base-version",
	}
	isSwitch := flag.NoOptDefVal != ""
	return isSwitch || slices.Contains(settings, flag.Name)
}

// refuseRepeatedFlags returns an error for each flag that would discard an argument.
// The error does not quote the arguments, because they may be passwords.
func refuseRepeatedFlags(cmd *cobra.Command, _ []string) error {
	var repeated []error
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		value, isSingle := flag.Value.(*singleValue)
		if isSingle && len(value.arguments) > 1 {
			const format = "--%s takes one value, but was given %d; pass it only once"
			repeated = append(repeated, fmt.Errorf(format, flag.Name, len(value.arguments)))
		}
	})
	return errors.Join(repeated...)
}
