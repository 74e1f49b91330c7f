package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// helmArguments is the part of the help that helm validate and helm diff share.
const helmArguments = "It takes the arguments of \"helm upgrade\" and contacts no cluster.\n" +
	"CHART is a folder, an archive, REPO/NAME, a URL, or a name with --repo.\n" +
	"Helm's other flags, such as --install and --wait, are accepted too, except those for post-renderers."

var errNoHelm = errors.New("this program cannot find charts as Helm does")

func (c *command) helmValidateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "validate [flags] RELEASE CHART",
		Short: "Check the values of a Helm release, or an upgrade of it",
		Long: "Checks that a Helm release would install. To see what an upgrade would break or delete, describe\n" +
			"the running release with --base, --base-values, --base-version or --base-chart.\n\n" +
			helmArguments,
		Example: "  portcullis helm validate gitlab gitlab/gitlab --version 10.3.0 -f values.yaml\n" +
			"  helm get values gitlab --revision DEPLOYED | " +
			"portcullis helm validate gitlab gitlab/gitlab -f values.yaml --base-values - --base-version 10.2.4",
	}

	flags := c.addHelmFlags(cmd)
	c.addOutputFlag(cmd, report.Formats()...)

	cmd.RunE = c.runHelm(flags, func(ctx context.Context, release *workspace.HelmRun) (int, error) {
		return c.printFindings(ctx, release, c.Stdout)
	})
	return cmd
}

func (c *command) helmDiffCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "diff [flags] RELEASE CHART",
		Short: "Show what an upgrade does to the objects of a Helm release, and which lines cause it",
		Long: "Shows how an upgrade would change the objects of a Helm release. Describe the running release\n" +
			"with --base, --base-values, --base-version or --base-chart.\n\n" +
			helmArguments,
		Example: "  portcullis helm diff gitlab gitlab/gitlab --version 10.3.0 -f values.yaml --base HEAD",
	}

	flags := c.addHelmFlags(cmd)
	c.addOutputFlag(cmd, diffreport.Formats()...)
	cmd.MarkFlagsOneRequired(helmBaseFlags()...)
	_ = cmd.Flags().MarkHidden("fail-on-warning")
	failOnDifference := cmd.Flags().Bool("exit-code", false, "exit with 1 if there are differences")

	cmd.RunE = c.runHelm(flags, func(ctx context.Context, release *workspace.HelmRun) (int, error) {
		code, err := c.diff(ctx, release, *failOnDifference)
		for _, note := range release.Assumptions() {
			c.logf("note: %s", note)
		}
		return code, err
	})
	return cmd
}

// helmAction is the work of a helm command on the opened release. It returns the exit code.
type helmAction func(context.Context, *workspace.HelmRun) (int, error)

// runHelm returns the RunE of a helm command, which checks the arguments, opens the release, and calls the action.
func (c *command) runHelm(flags *helmFlags, action helmAction) func(*cobra.Command, []string) error {
	openAndRun := c.run(func(ctx context.Context, args []string) (int, error) {
		upgrade, err := c.helmUpgrade(ctx, *flags, args[0], args[1])
		if err != nil {
			return ExitFailure, err
		}

		release, err := c.work.OpenHelm(upgrade)
		if err != nil {
			return ExitFailure, err
		}
		return action(ctx, release)
	})

	return func(cmd *cobra.Command, args []string) error {
		if err := checkHelmArguments(cmd, args); err != nil {
			return err
		}

		// Helm downloads the schemas that a chart refers to, so these commands need no --pull.
		c.Pull = true
		c.plainHTTP = flags.download.PlainHTTP
		c.helmDownload = &flags.download
		return openAndRun(cmd, args)
	}
}

// helmBaseFlags lists the flags that describe the running release.
func helmBaseFlags() []string { return []string{"base", "base-values", "base-version", "base-chart"} }

func checkHelmArguments(cmd *cobra.Command, args []string) error {
	if err := checkReleaseAndChart(cmd, args); err != nil {
		return err
	}

	// In a pipeline, --base "$UNSET" must not silently turn the comparison off.
	for _, name := range helmBaseFlags() {
		flag := cmd.Flag(name)
		arguments := []string{flag.Value.String()}
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			arguments = list.GetSlice()
		}
		if flag.Changed && slices.Contains(arguments, "") {
			return fmt.Errorf("--%s is empty", name)
		}
	}
	return nil
}

// helmUpgrade describes the "helm upgrade" command that the flags and arguments stand for.
func (c *command) helmUpgrade(ctx context.Context, flags helmFlags, name, chart string) (workspace.HelmUpgrade, error) {
	if c.Helm == nil {
		return workspace.HelmUpgrade{}, errNoHelm
	}

	upgrade := flags.HelmUpgrade
	upgrade.Helm = c.Helm(ctx, flags.download)
	upgrade.Name = name
	upgrade.Chart = chart
	upgrade.Namespace = upgrade.Helm.Namespace()
	upgrade.HasRepo = flags.download.Repo != ""

	// As in Helm, --rollback-on-failure implies --wait, and --devel allows prereleases.
	waitsForObjects := flags.wait != "hookOnly" && flags.wait != "false"
	upgrade.Wait = waitsForObjects || flags.rollsBack
	if flags.devel && flags.Version == "" {
		upgrade.Version = ">0.0.0-0"
	}

	return upgrade, validateHelmUpgrade(upgrade)
}

func validateHelmUpgrade(upgrade workspace.HelmUpgrade) error {
	if chartutil.ValidateReleaseName(upgrade.Name) != nil {
		const rule = "use at most 53 lower-case letters, digits, dashes and dots"
		return fmt.Errorf("invalid release name %q; %s", upgrade.Name, rule)
	}
	if err := validateNamespaceFlag(upgrade.Namespace); err != nil {
		return err
	}
	if !slices.Contains([]string{"true", "false", "auto"}, upgrade.ServerSide) {
		return fmt.Errorf("invalid --server-side %q; use true, false or auto", upgrade.ServerSide)
	}
	if slices.Contains(upgrade.BaseValues, "-") && slices.Contains(upgrade.ValuesFiles, "-") {
		return errors.New("standard input can be only one of --values and --base-values")
	}

	// Helm reads the values to reuse from the cluster, which this command does not contact.
	asksForReuse := upgrade.ReuseValues || upgrade.ResetThenReuseValues
	if asksForReuse && !upgrade.ResetValues && len(upgrade.BaseValues) == 0 {
		return errors.New("to reuse the values of the running release, " +
			`pass the output of "helm get values" to --base-values`)
	}
	return nil
}

func validateNamespaceFlag(namespace string) error {
	if len(validation.IsDNS1123Label(namespace)) > 0 {
		return fmt.Errorf("invalid --namespace %q; use lower-case letters, digits and dashes", namespace)
	}
	return nil
}
