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

func (c *command) testPolicies(ctx context.Context, paths []string) (int, error) {
	cases := report.Cases{Out: c.Stdout}
	if err := c.work.TestPolicies(ctx, paths, cases.Add); err != nil {
		return 0, err
	}
	return c.exitCode(cases.Close()), nil
}
