package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

const helmArguments = "It takes the arguments of \"helm upgrade\" and contacts no cluster.\n" +
	"CHART is a folder, an archive, REPO/NAME, a URL, or a name with --repo.\n" +
	"Helm's other flags, such as --install and --wait, are accepted too, except those for post-renderers."

func (c *command) helmValidateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "validate [flags] RELEASE CHART",
		Short: "Check the values of a Helm release, or an upgrade of it",
		Long: "Checks that a Helm release would install. To see what an upgrade would break or delete, describe\n" +
			"the running release with --base, --base-values, --base-version or --base-chart.\n\n" +
			helmArguments,
		Example: "  portcullis helm validate gitlab gitlab/gitlab --version 10.3.0 -f values.yaml\n" +
			"  helm get values gitlab --revision DEPLOYED | portcullis helm validate gitlab gitlab/gitlab -f values.yaml --base-values - --base-version 10.2.4",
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
	cmd.MarkFlagsOneRequired("base", "base-values", "base-version", "base-chart")
	_ = cmd.Flags().MarkHidden("fail-on-warning")
	exitCode := cmd.Flags().Bool("exit-code", false, "exit with 1 if there are differences")
	cmd.RunE = c.runHelm(flags, func(ctx context.Context, release *workspace.HelmRun) (int, error) {
		code, err := c.diff(ctx, release, *exitCode)
		for _, note := range release.Assumptions() {
			c.logf("note: %s", note)
		}
		return code, err
	})
	return cmd
}

// runHelm adapts a function of a release to cobra.
func (c *command) runHelm(
	f *helmFlags,
	do func(context.Context, *workspace.HelmRun) (int, error),
) func(*cobra.Command, []string) error {
	run := c.run(func(ctx context.Context, args []string) (int, error) {
		upgrade, err := c.helmUpgrade(ctx, *f, args[0], args[1])
		if err != nil {
			return ExitFailure, err
		}
		release, err := c.work.OpenHelm(upgrade)
		if err != nil {
			return ExitFailure, err
		}
		return do(ctx, release)
	})
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != 2 {
			return errors.New(`must specify the name of the release and its chart, as for "helm upgrade"`)
		}
		for _, name := range []string{"base", "base-values", "base-version", "base-chart"} {
			flag := cmd.Flag(name)
			if flag.Changed && flag.Value.String() == "" { // An unset variable must not turn the comparison off.
				return fmt.Errorf("--%s is empty", name)
			}
		}
		c.Pull = true // Helm too downloads the schemas that a chart refers to.
		c.plainHTTP = f.download.PlainHTTP
		return run(cmd, args)
	}
}

func (c *command) helmUpgrade(ctx context.Context, f helmFlags, name, chart string) (workspace.HelmUpgrade, error) {
	upgrade := f.HelmUpgrade
	if c.Helm == nil {
		return upgrade, errors.New("this program cannot find charts as Helm does")
	}

	upgrade.Helm = c.Helm(ctx, f.download)
	upgrade.Name = name
	upgrade.Chart = chart
	upgrade.Namespace = upgrade.Helm.Namespace()
	upgrade.HasRepo = f.download.Repo != ""
	upgrade.Wait = f.rollsBack || (f.wait != "hookOnly" && f.wait != "false")
	if f.devel && f.Version == "" {
		upgrade.Version = ">0.0.0-0"
	}

	reuses := (f.ReuseValues || f.ResetThenReuseValues) && !f.ResetValues
	switch {
	case chartutil.ValidateReleaseName(name) != nil:
		return upgrade, fmt.Errorf(
			"invalid release name %q; use at most 53 lower-case letters, digits, dashes and dots",
			name,
		)
	case len(validation.IsDNS1123Label(upgrade.Namespace)) > 0:
		return upgrade, fmt.Errorf(
			"invalid --namespace %q; use lower-case letters, digits and dashes",
			upgrade.Namespace,
		)
	case !slices.Contains([]string{"true", "false", "auto"}, f.ServerSide):
		return upgrade, fmt.Errorf("invalid --server-side %q; use true, false or auto", f.ServerSide)
	case f.BaseValues == "-" && slices.Contains(f.ValuesFiles, "-"):
		return upgrade, errors.New("standard input can be only one of --values and --base-values")
	case reuses && f.BaseValues == "":
		return upgrade, errors.New(
			`to reuse the values of the running release, pass the output of "helm get values" to --base-values`,
		)
	}

	return upgrade, nil
}
