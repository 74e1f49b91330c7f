package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
)

func (c *command) diffCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "diff --base REV|DIR [flags] [PATH...]",
		Short: "Show what a change does to the rendered objects, and which lines cause it",
		Example: "  portcullis diff --base origin/main\n" +
			"  portcullis diff --base origin/main -o html > diff.html\n  portcullis diff --base old new",
	}
	c.addBaseFlag(cmd)
	_ = cmd.MarkFlagRequired("base")
	c.addOutputFlag(cmd, diffreport.Formats()...)
	exitCode := cmd.Flags().Bool("exit-code", false, "exit with 1 if there are differences")
	maxBytes := cmd.Flags().Int("max-bytes", diffreport.DefaultMaxBytes, "limit of the Markdown output in `BYTES`")
	// A pipeline passes the same flags to both commands.
	cmd.Flags().AddFlagSet(c.validateCommand().Flags())
	for _, name := range []string{"no-render", "fail-on-warning", "shard"} {
		_ = cmd.Flags().MarkHidden(name)
	}
	cmd.RunE = c.run(func(ctx context.Context, paths []string) (int, error) {
		if len(paths) == 0 {
			paths = []string{"."}
		}
		return c.diff(ctx, paths, *maxBytes, *exitCode)
	})
	return cmd
}

func (c *command) diff(ctx context.Context, paths []string, maxBytes int, exitCode bool) (int, error) {
	if maxBytes < diffreport.MinBytes {
		return 0, fmt.Errorf("invalid --max-bytes %d; use at least %d", maxBytes, diffreport.MinBytes)
	}
	found, err := c.work.Diff(ctx, paths)
	if err != nil {
		return 0, err
	}
	err = diffreport.Write(c.Stdout, c.output, found, diffreport.Options{Colour: c.colour(), MaxBytes: maxBytes})
	switch {
	case !c.allowUnchecked && slices.ContainsFunc(found.Hazards, func(h compare.Hazard) bool { return h.Incomplete }):
		return ExitFailure, err
	case exitCode && (len(found.Releases) > 0 || slices.ContainsFunc(found.Hazards, func(h compare.Hazard) bool { return h.Severity == "error" })):
		return ExitFaults, err
	}
	return ExitOK, err
}
