package cli

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// helmPlaceholders stand for the arguments of a helm command. The user's flags are not repeated, because --set and
// --password can hold secrets.
const helmPlaceholders = "RELEASE CHART -f values.yaml"

// helmValidateInvocation returns the command that checks a Helm release.
func helmValidateInvocation(cmd *cobra.Command) string {
	return cmd.Root().CommandPath() + " helm validate " + helmPlaceholders
}

// unknownCommandError refuses a word below a group of commands. For a command line of Helm, such as
// "helm upgrade --install", it shows the command that takes the same arguments.
func unknownCommandError(group *cobra.Command, word string) error {
	err := fmt.Errorf("unknown command %q for %q", word, group.CommandPath())
	if group.Name() != "helm" && group.Name() != "upgrade" {
		return err
	}
	return withHelmValidateAdvice(group, err)
}

func withHelmValidateAdvice(cmd *cobra.Command, err error) error {
	return fmt.Errorf("%w; to check a Helm release, pass the arguments of \"helm upgrade\" to:\n  %s",
		err, helmValidateInvocation(cmd))
}

// explainFlagError adds the right invocation to the error about --chart, which no command has,
// or about a flag of Helm.
func explainFlagError(cmd *cobra.Command, err error) error {
	unknown, isUnknown := errors.AsType[*pflag.NotExistError](err)
	if !isUnknown {
		return err
	}

	name := unknown.GetSpecifiedName()
	isHelmCommand := cmd.HasParent() && cmd.Parent().Name() == "helm"

	switch {
	case slices.Contains([]string{"install", "values", "set"}, name):
		return withHelmValidateAdvice(cmd, err)
	case name == "chart" && isHelmCommand:
		return fmt.Errorf("%w; the chart is the second argument:\n  %s %s", err, cmd.CommandPath(), helmPlaceholders)
	case name == "chart" && cmd.Flag("charts") != nil:
		return fmt.Errorf("%w; name a folder of charts with --charts DIR, or check a values file with:\n  %s",
			err, helmValidateInvocation(cmd))
	default:
		return err
	}
}

// checkReleaseAndChart requires the two arguments of a helm command. Its error shows the right invocation.
func checkReleaseAndChart(cmd *cobra.Command, args []string) error {
	if len(args) == 2 && !isYAMLFile(args[1]) {
		return nil
	}

	var names, valuesFlags []string
	for _, argument := range args {
		if isYAMLFile(argument) {
			valuesFlags = append(valuesFlags, "-f "+deploy.ShellQuote(argument))
		} else {
			names = append(names, deploy.ShellQuote(argument))
		}
	}

	if len(valuesFlags) == 0 {
		return fmt.Errorf("must specify the name of the release and its chart, and no other argument:\n  %s %s",
			cmd.CommandPath(), helmPlaceholders)
	}

	// A setting that has lost its --set can hold a secret.
	hasSetting := slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, "=") })
	if len(names) != 2 || hasSetting {
		names = []string{"RELEASE", "CHART"}
	}
	return fmt.Errorf("each values file needs -f; keep any other flags, and run:\n  %s %s",
		cmd.CommandPath(), strings.Join(slices.Concat(names, valuesFlags), " "))
}

func isYAMLFile(name string) bool {
	extension := path.Ext(name)
	return extension == ".yaml" || extension == ".yml"
}
