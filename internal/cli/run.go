// Package cli is the offline command: it validates resources in files as the webhook and the controllers do, without a
// cluster, and prints the chart values and objects they lead to. Only status reads a cluster.
//
// It decides no finding: it parses flags, calls lint/workspace and lint/report, and returns the exit code. The build tag bridge
// adds the GitLab kinds; without it, each of their resources is an error.
package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// The exit codes of the command.
const (
	// ExitOK says that no error was found.
	ExitOK = 0
	// ExitFaults says that at least one error was found, or a warning with --fail-on-warning.
	ExitFaults = 1
	// ExitFailure says that the command failed, for all resources or for some.
	ExitFailure = 2
)

// command is one run of the command.
type command struct {
	Env
	options
	args []string
	code int
	// work is nil until the command line is understood.
	work *workspace.Workspace
}

// Run runs one command line, without the program's name, and returns the exit code.
func Run(ctx context.Context, env Env, args []string) int {
	out := bufio.NewWriter(env.Stdout)
	env.Stdout = out
	c := &command{Env: env, options: defaultOptions(), args: args}
	c.listing.Out, c.listing.Logf = out, c.logf
	root := c.root()
	root.SetArgs(args)
	cmd, err := root.ExecuteContextC(ctx)
	if flushed := out.Flush(); err == nil && flushed != nil {
		err = fmt.Errorf("write the output: %w", flushed)
	}
	if err == nil {
		return c.code
	}
	c.logf("%s", strings.TrimSpace(err.Error()))
	if c.work == nil {
		printf(c.Stderr, "See '%s --help' for usage.\n", cmd.CommandPath())
	}
	return ExitFailure
}

// The parts of the help of the root command.
const (
	rootSummary = "Run the checks of the Portcullis webhook on your files, before they reach a cluster"

	rootExamples = `Examples:
  # A GitLab or Harbor resource
  portcullis validate --pull gitlab.yaml
  # A Flux or Argo CD repository
  portcullis validate --pull --base origin/main .
  # Any Helm release
  portcullis helm validate NAME CHART -f values.yaml`

	rootExitCodes = "Exit codes: 0 no errors, 1 at least one error, 2 the command failed or something was not checked."
)

// root returns the tree of commands.
func (c *command) root() *cobra.Command {
	root := &cobra.Command{
		Use:           "portcullis",
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: c.Name},
		Short:         rootSummary,
		Long:          rootSummary + ".\n\n" + rootExamples + "\n\n" + rootExitCodes,
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	version := root.Flags().Bool("version", false, "print the version and the supported kinds")
	root.RunE = func(cmd *cobra.Command, args []string) error {
		if *version && len(args) == 0 {
			return c.run(c.version)(cmd, args)
		}
		return c.listCommands(cmd, args)
	}
	root.PersistentFlags().StringVar(&c.ConfigFile, "config", "",
		"read settings and ignores from `FILE` (default: the nearest .portcullis.yaml in the repository)")
	root.SetOut(c.Stdout)
	root.SetErr(c.Stderr)

	root.SetFlagErrorFunc(explainFlagError)
	wrapHelp(root, c.width())

	addTask(root, "Check a release, a repository or a change:",
		c.group("helm", "Check a plain Helm release, with the arguments of helm upgrade", c.helmValidateCommand(), c.helmDiffCommand()),
		c.validateCommand(), c.diffCommand(), c.explainCommand())
	addTask(root, "Print what a repository deploys:", c.buildCommand(), c.imagesCommand(), c.valuesCommand(), c.renderCommand())
	addTask(root, "Run GitLab and Harbor with the operator:", c.statusCommand(),
		c.group("plan", "Preview a GitLab upgrade, generated Secrets, or changes to Harbor",
			c.planUpgradeCommand(), c.planSecretsCommand(), c.planHarborCommand()),
		c.group("import", "Convert a Helm release of GitLab, or Harbor's settings, into resources",
			c.importHarborCommand(), c.importGitLabCommand()))
	addTask(root, "Set up the checks:", c.initCommand(), c.schemaCommand(),
		c.group("policy", "Test your ReleasePolicies before you enforce them", c.policyTestCommand()))
	root.AddCommand(c.versionCommand())
	root.AddCommand(c.formerPlanCommand(c.planUpgradeCommand()), c.formerPlanCommand(c.planSecretsCommand()))

	recordPaths(root)
	root.PersistentPreRun = c.noteOverriddenPaths

	return root
}

// addTask adds commands that the help lists under one title.
func addTask(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = title
	}
	root.AddCommand(commands...)
}

// group returns a command that only has others below it.
func (c *command) group(name, short string, below ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: name, Short: short, RunE: c.listCommands,
		// Without it, a flag of an unknown command is reported instead of the command.
		FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true},
	}
	cmd.AddCommand(below...)
	return cmd
}

// listCommands answers a command line that ends before the command, or names one that does not exist.
func (c *command) listCommands(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return unknownCommandError(cmd, args[0])
	}
	c.code = ExitFailure
	cmd.SetOut(c.Stderr)
	cmd.HelpFunc()(cmd, args)
	return nil
}

// run adapts a function to cobra. It checks the flags first, and keeps the exit code.
func (c *command) run(do func(ctx context.Context, args []string) (code int, err error)) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		err := c.checkFlags(cmd)
		if err != nil {
			return err
		}
		noCache, noFlag := cmd.Flags().GetBool("no-cache")
		c.work = workspace.New(c.system(cmd.Context(), noFlag == nil && !noCache), c.Options, operators)
		c.code, err = do(cmd.Context(), slices.Concat(c.paths, args))
		return err
	}
}

// logf writes a line to standard error.
func (c *command) logf(format string, args ...any) {
	printf(c.Stderr, "%s: %s\n", c.Name, report.Plain(finding.WithoutCredentials(fmt.Sprintf(format, args...))))
}

// printf ignores errors: standard output is checked when it is flushed, and a lost standard error has nowhere to be reported.
func printf(w io.Writer, format string, args ...any) { _, _ = fmt.Fprintf(w, format, args...) }
