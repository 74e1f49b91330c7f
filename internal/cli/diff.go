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
		Use:   "diff --base REV|PATH [flags] [PATH...]",
		Short: "Show what a change does to the rendered objects, and which lines cause it",
		Example: "  portcullis diff --base origin/main\n" +
			"  portcullis diff --base origin/main -o html > diff.html\n" +
			"  portcullis diff --base old new\n" +
			"  kubectl -n gitlab get -f gitlab.yaml -o yaml | portcullis diff --base - gitlab.yaml",
	}

	c.addBaseFlag(cmd, "show the changes since a Git revision (its merge base), or against a directory, "+
		"a file or - for standard input; `REV|PATH` is usually origin/main")
	_ = cmd.MarkFlagRequired("base") // Marking fails only for an undefined flag.
	c.addOutputFlag(cmd, diffreport.Formats()...)
	failOnDifference := cmd.Flags().Bool("exit-code", false, "exit with 1 if there are differences")

	c.shareValidateFlags(cmd,
		"filename", "namespace", "charts", "pull", "plain-http", "kube-version", "api-versions", "crds", "policies",
		"no-cache", "allow-unchecked", "all-warnings", "report", "max-bytes")
	cmd.Flags().Lookup("all-warnings").Usage = "list the minor warnings, which are otherwise only counted"

	cmd.RunE = c.run(func(ctx context.Context, paths []string) (int, error) {
		if len(paths) == 0 {
			paths = []string{"."}
		}
		return c.diff(ctx, c.work.Paths(paths), *failOnDifference)
	})
	return cmd
}

// diff compares a repository or a Helm release with its base, and prints the differences.
func (c *command) diff(ctx context.Context, subject workspace.Subject, failOnDifference bool) (int, error) {
	if err := c.checkMaxBytes(); err != nil {
		return ExitFailure, err
	}
	if err := c.removeOldReports(); err != nil {
		return ExitFailure, err
	}

	stopProgress := c.showCheckProgress(subject)
	result, change, err := subject.Review(ctx)
	stopProgress()
	if err != nil {
		return ExitFailure, err
	}

	reportOptions, err := c.reportOptions(ctx, subject)
	if err != nil {
		return ExitFailure, err
	}
	if err := c.writeReports(result, change, reportOptions); err != nil {
		return ExitFailure, err
	}

	printOptions := diffreport.Options{
		Terminal: c.StdoutTerminal,
		Width:    c.width(),
		Colour:   c.colour(),
		MaxBytes: c.maxBytes,
	}
	if err := diffreport.Write(c.Stdout, c.output, change, printOptions); err != nil {
		return ExitFailure, err
	}
	return c.diffExitCode(change, failOnDifference), nil
}

func (c *command) diffExitCode(change *compare.Diff, failOnDifference bool) int {
	isIncomplete := slices.ContainsFunc(change.Hazards, func(h compare.Hazard) bool { return h.Incomplete })
	hasErrors := slices.ContainsFunc(change.Hazards, func(h compare.Hazard) bool { return h.Severity == "error" })
	differs := len(change.Releases) > 0 || hasErrors

	switch {
	case isIncomplete && !c.allowUnchecked:
		return ExitFailure
	case differs && failOnDifference:
		return ExitFaults
	default:
		return ExitOK
	}
}
