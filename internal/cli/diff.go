package cli

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

func (c *command) diffCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "diff --base REV|DIR [flags] [PATH...]",
		Short: "Show what a change does to the rendered objects, and which lines cause it",
		Example: "  portcullis diff --base origin/main\n" +
			"  portcullis diff --base origin/main -o html > diff.html\n  portcullis diff --base old new",
	}
	c.addBaseFlag(cmd, "show the changes since a Git revision (its merge base), or against a directory; `REV|DIR` "+
		"is usually origin/main")
	_ = cmd.MarkFlagRequired("base")
	c.addOutputFlag(cmd, diffreport.Formats()...)
	exitCode := cmd.Flags().Bool("exit-code", false, "exit with 1 if there are differences")
	// A pipeline passes the same flags to both commands.
	cmd.Flags().AddFlagSet(c.validateCommand().Flags())
	for _, name := range []string{"no-render", "fail-on-warning", "shard", "report"} {
		_ = cmd.Flags().MarkHidden(name)
	}

	cmd.RunE = c.run(func(ctx context.Context, paths []string) (int, error) {
		if len(paths) == 0 {
			paths = []string{"."}
		}
		return c.diff(ctx, c.work.Paths(paths), *exitCode)
	})
	return cmd
}

func (c *command) diff(ctx context.Context, subject workspace.Subject, exitCode bool) (int, error) {
	if err := c.checkMaxBytes(); err != nil {
		return 0, err
	}
	if err := c.removeOldReports(); err != nil {
		return 0, err
	}

	result, found, err := subject.Review(ctx)
	if err != nil {
		return 0, err
	}

	options, err := c.reportOptions(ctx, subject)
	if err == nil {
		err = c.writeReports(result, found, options)
	}
	if err != nil {
		return 0, err
	}

	printed := diffreport.Options{Terminal: c.StdoutTerminal, Colour: c.colour(), MaxBytes: c.maxBytes}
	err = diffreport.Write(c.Stdout, c.output, found, printed)
	switch {
	case !c.allowUnchecked && slices.ContainsFunc(found.Hazards, func(h compare.Hazard) bool { return h.Incomplete }):
		return ExitFailure, err
	case exitCode && (len(found.Releases) > 0 || slices.ContainsFunc(found.Hazards, func(h compare.Hazard) bool {
		return h.Severity == "error"
	})):
		return ExitFaults, err
	}

	return ExitOK, err
}
