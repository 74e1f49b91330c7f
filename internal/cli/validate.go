package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

func (c *command) validateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "validate [flags] PATH...",
		Aliases: []string{"lint", "check"},
		Short:   "Check GitLab and Harbor resources, or a Flux, Argo CD or Kustomize repository",
		Long: "Checks the resources and Helm releases in your files, and the objects that their charts render.\n" +
			"It contacts no cluster. " + pathsHelp,
		Example: "  portcullis validate --pull gitlab.yaml\n" +
			"  portcullis validate --pull .\n" +
			"  portcullis validate --pull --base origin/main .\n" +
			"  kustomize build overlays/prod | portcullis validate -",
		RunE: c.run(c.validate),
	}
	c.addPaths(cmd)
	c.addBaseFlag(cmd, "report only what your change breaks, compared with a Git revision (its merge base), a "+
		"directory, a file or - for standard input; `REV|PATH` is usually origin/main")
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addNamespaceFlag(cmd)
	cmd.Flags().StringArrayVar(&c.CRDs, "crds", nil,
		"check custom resources against the CRDs in `PATH`, if your files do not install those CRDs; repeatable")
	c.addOutputFlag(cmd, report.Formats()...)
	cmd.Flags().BoolVar(&c.NoRender, "no-render", false,
		"check faster by not rendering charts; this misses the errors in their templates and objects")
	cmd.Flags().Func("shard",
		"split the work between N jobs, and run job I; for four jobs, `I/N` is 1/4 to 4/4", c.Shard.Parse)
	cmd.Flags().Bool("no-cache", false,
		"check everything again, without reading or saving cached results; downloaded charts are still used")
	cmd.Flags().StringArrayVar(&c.Policies, "policies", nil,
		"also enforce the ReleasePolicies in `PATH`, a file or directory; repeatable")
	cmd.Flags().BoolVar(&c.allowUnchecked, "allow-unchecked", false, "exit with 0 even if something could not be checked")
	cmd.Flags().BoolVar(&c.failOnWarning, "fail-on-warning", false,
		"exit with 1 for warnings too, except ObjectSkipped and IgnoreUnused")
	cmd.Flags().BoolVar(&c.AllWarnings, "all-warnings", false,
		"list the minor warnings, which a check of a whole repository only counts; implied by --fail-on-warning")
	c.addReportFlags(cmd)
	return cmd
}

// shareValidateFlags gives another command the named flags of validate.
func (c *command) shareValidateFlags(cmd *cobra.Command, names ...string) {
	flags := c.validateCommand().Flags()
	for _, name := range names {
		cmd.Flags().AddFlag(flags.Lookup(name))
	}
}

// validate prints the findings of every resource in the given paths.
func (c *command) validate(ctx context.Context, paths []string) (int, error) {
	c.work.AllWarnings = c.AllWarnings || c.failOnWarning // A warning that fails the run is never left out.
	run := func(out io.Writer) (int, error) { return c.printFindings(ctx, c.work.Paths(paths), out) }
	if readsStdin := slices.ContainsFunc(c.args, func(arg string) bool { return strings.HasSuffix(arg, "-") }); readsStdin || len(c.reports) > 0 {
		return run(c.Stdout)
	}
	key := fmt.Appendf(nil, "%q %q %q %t %t %d", c.Name, c.WorkingDir, c.args, c.StdoutTerminal, c.colour(), c.width())
	return c.work.Replay(ctx, key, c.Stdout, run)
}

func (c *command) printFindings(ctx context.Context, subject workspace.Subject, out io.Writer) (int, error) {
	eraseProgress := c.showCheckProgress(subject)
	result, change, err := c.findings(ctx, subject)
	var options report.Options
	if err == nil {
		options, err = c.reportOptions(ctx, subject)
	}
	eraseProgress()
	if err != nil {
		return 0, err
	}
	printed := options
	printed.Terminal, printed.Colour = c.StdoutTerminal, c.colour()
	printed.Width = c.width()
	summary, err := report.Write(out, c.output, result, printed)
	if err == nil {
		err = c.writeReports(result, change, options)
	}
	return c.exitCode(summary), err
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
	off, _ := c.Lookup("NO_COLOR")
	terminal, _ := c.Lookup("TERM")
	return c.StdoutTerminal && off == "" && terminal != "dumb"
}
