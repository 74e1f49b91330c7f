package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func (c *command) valuesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "values [flags] PATH...",
		Short:   "Print the merged values that each release passes to its chart",
		Example: "  portcullis values --origins apps/production",
		RunE:    c.run(c.printValues),
	}

	c.addPaths(cmd)
	c.addChartsFlag(cmd)
	c.addShowSecretsFlag(cmd)

	flags := cmd.Flags()
	flags.BoolVar(&c.listing.Origins, "origins", false, "show where each value was set: its layer, field and line")
	flags.BoolVar(&c.listing.Defaults, "defaults", false, "include the chart's default values")
	return cmd
}

func (c *command) renderCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "render [flags] PATH...",
		Short: "Print only the objects that Helm charts render, in apply order",
		Example: "  portcullis render --pull apps/production\n" +
			"  portcullis render --rbac -n gitlab -f gitlab.yaml --charts charts | kubectl apply -f -",
		RunE: c.run(c.printReleases),
	}

	c.addPaths(cmd)
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addShowSecretsFlag(cmd)
	c.addNamespaceFlag(cmd)

	cmd.Flags().BoolVar(&c.listing.RBAC, "rbac", false,
		"print only the RBAC objects and CRDs that the operator leaves to an administrator")
	return cmd
}

func (c *command) printValues(ctx context.Context, args []string) (int, error) {
	c.work.NoRender = true
	c.listing.OnlyValues = true
	return c.printReleases(ctx, args)
}

// printReleases checks the files, and prints the values or the objects of each release in them.
// Findings go to standard error.
func (c *command) printReleases(ctx context.Context, paths []string) (int, error) {
	result, err := c.work.Releases(ctx, paths)
	if err != nil {
		return ExitFailure, err
	}

	printed, err := c.listing.Write(result)
	if err != nil {
		return ExitFailure, err
	}

	c.logFindings(report.Lines(result.Entries...))
	summary := report.Summarize(result, report.Options{})
	if printed == 0 && summary.Failed == 0 {
		return ExitFailure, fmt.Errorf("no resources with chart values found in %s", strings.Join(paths, ", "))
	}

	return c.exitCode(summary), nil
}
