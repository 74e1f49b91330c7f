package cli

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func (c *command) validateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "validate [flags] PATH...",
		Short:   "Check the releases and resources in files and directories, or - for standard input",
		Example: "  portcullis validate --pull .\n  portcullis validate --base origin/main .\n  kustomize build overlays/prod | portcullis validate -",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("must specify a file or directory, or - for standard input")
			}
			return nil
		},
		RunE: c.run(c.validateCached),
	}
	c.addBaseFlag(cmd)
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addCRDFlag(cmd)
	c.addOutputFlag(cmd, report.Formats()...)
	cmd.Flags().BoolVar(&c.noRender, "no-render", false, "do not render the chart's templates")
	cmd.Flags().Var(&c.shard, "shard", "check only part I of N, counted from 1")
	cmd.Flags().Bool("no-cache", false, "neither reuse nor store results; downloaded charts are still used")
	c.addPoliciesFlag(cmd)
	cmd.Flags().BoolVar(&c.allowUnchecked, "allow-unchecked", false, "exit with 0 even if something could not be checked")
	cmd.Flags().BoolVar(&c.failOnWarning, "fail-on-warning", false, "treat warnings as failures, except ObjectSkipped")
	return cmd
}

// validate prints the findings of every resource in the given paths.
func (c *command) validate(ctx context.Context, paths []string) (int, error) {
	result, err := c.lint(ctx, paths)
	if err != nil {
		return 0, err
	}
	summary, err := report.Write(c.Stdout, c.output, result, report.Options{FailOnWarning: c.failOnWarning, Colour: c.colour(), Version: c.Build.Version})
	return c.exitCode(summary), err
}

func (c *command) lint(ctx context.Context, paths []string) (*lint.Result, error) {
	if c.base != "" {
		return c.lintChange(ctx, paths)
	}
	snapshot, selection, err := c.loadWithUsers(ctx, paths)
	if err != nil {
		return nil, err
	}
	options, err := c.lintOptions(ctx, snapshot)
	if err != nil {
		return nil, err
	}
	progress := c.startProgress(len(snapshot.Documents))
	defer progress.end()
	options.Progress = func() { progress.done.Add(1) }
	options.Shard, options.Select = lint.Shard(c.shard), selection
	result, err := lint.Run(ctx, snapshot, options)
	if err == nil {
		c.repeatable = result.Repeatable()
		c.applyConfig(result, snapshot, true)
	}
	return result, err
}

func (c *command) exitCode(s report.Summary) int {
	switch {
	case s.Incomplete:
		return ExitFailure
	case s.Failed > 0:
		return ExitFaults
	case s.Unchecked > 0 && !c.allowUnchecked:
		return ExitFailure
	}
	return ExitOK
}

// colour reports whether text gets colours: on a terminal that shows them, unless NO_COLOR is set.
func (c *command) colour() bool {
	return c.StdoutTerminal && c.env("NO_COLOR", "") == "" && c.env("TERM", "") != "dumb"
}
