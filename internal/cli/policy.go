package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func (c *command) policyTestCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "test [flags] PATH...",
		Short:   "Check that your ReleasePolicies accept and refuse the right examples",
		Example: "  portcullis policy test --charts charts policies/",
		RunE:    c.run(c.testPolicies),
	}

	c.addPaths(cmd)
	cmd.Args = c.needsPaths("must specify a file or directory with tests")
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	return cmd
}

// testPolicies runs the test cases in the paths, prints the result of each, and ends with a summary.
func (c *command) testPolicies(ctx context.Context, paths []string) (int, error) {
	results := report.Cases{Out: c.Stdout}
	if err := c.work.TestPolicies(ctx, paths, results.Add); err != nil {
		return ExitFailure, err
	}

	summary := results.Close()
	return c.exitCode(summary), nil
}
