// Package cli is the offline command: it validates resources in files as the webhook and the controllers do, without a
// cluster, and prints the chart values and objects they lead to.
//
// It decides no finding: it parses flags, calls repo.Load, lint.Run and report.Write, and returns the exit code. The build tag bridge
// adds the GitLab kinds; without it, each of their resources is an error.
package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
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

// Env is everything the command touches outside itself.
type Env struct {
	// Name is how the program was called: portcullis, or kubectl portcullis.
	Name string
	// Stdin is read where a path is a dash.
	Stdin io.Reader
	// Stdout takes the output, Stderr warnings and errors.
	Stdout, Stderr io.Writer
	// StdoutTerminal and StderrTerminal say that a person reads them as they are written: text gets colours there, and a long run
	// says how far it is.
	StdoutTerminal, StderrTerminal bool
	// DirFS opens a directory, as os.DirFS does.
	DirFS func(dir string) fs.FS
	// WorkingDir is the directory that relative paths start from; empty if it is not known.
	WorkingDir string
	// Root opens a directory that no link leads out of, as os.OpenRoot does; nil to use DirFS.
	Root func(dir string) (fs.FS, error)
	// Puller returns what downloads charts; it is nil in a program that has no network.
	Puller func(PullOptions) Puller
	// Clones returns what reads pinned revisions and other Git repositories; nil to read only work trees.
	Clones func(ctx context.Context, pull, plainHTTP bool) remote.Git
	// MergeBase opens the merge base of a revision and HEAD in the checkout at dir, whose files are work; nil without Git.
	MergeBase func(ctx context.Context, dir, revision string, work fs.FS) (Revision, error)
	// Cache opens the store of results. It may be nil, or return nil.
	Cache func() gitops.Store
	// CreateFile writes a file that does not exist yet.
	CreateFile func(name string, content []byte) error
	// Lookup reads an environment variable, as os.LookupEnv does.
	Lookup func(name string) (string, bool)
	// Build is what version prints.
	Build Build
}

// command is one run of the command.
type command struct {
	Env
	options
	gitSources
	cached
	args []string
	// started says that the command line was understood.
	started bool
	code    int
	// puller downloads charts; without --pull it reads its cache only.
	puller Puller
	// catalogue opens the charts of --charts, once.
	catalogue func() (*chart.Catalogue, error)
	wired     lint.Checkers
}

// Run runs one command line, without the program's name, and returns the exit code.
func Run(ctx context.Context, env Env, args []string) int {
	out := bufio.NewWriter(env.Stdout)
	env.Stdout = out
	c := &command{Env: env, options: defaultOptions(), args: args}
	c.catalogue = sync.OnceValues(c.openCharts)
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
	if !c.started {
		printf(c.Stderr, "See '%s --help' for usage.\n", cmd.CommandPath())
	}
	return ExitFailure
}

// root returns the tree of commands.
func (c *command) root() *cobra.Command {
	root := &cobra.Command{
		Use:         "portcullis",
		Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: c.Name},
		Short:       "Check Helm releases without a cluster",
		Long: "Check the Helm releases in a Flux, Argo CD or Kustomize repository, without a cluster.\nAlso checks GitLab and Harbor resources.\n\n" +
			"Exit codes: 0 no errors, 1 at least one error, 2 the command failed or something was not checked.",
		RunE:          c.listCommands,
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.PersistentFlags().StringVar(&c.configFile, "config", "", "configuration `FILE` (default: the nearest .portcullis.yaml in the repository)")
	root.SetOut(c.Stdout)
	root.SetErr(c.Stderr)
	root.AddCommand(c.validateCommand(), c.diffCommand(), c.valuesCommand(), c.renderCommand(),
		c.group("secrets", "Plan the Secrets that a GitLabSecrets declares", c.secretsPlanCommand()),
		c.group("upgrade", "Plan the upgrade of a GitLabCore", c.upgradePlanCommand()),
		c.group("policy", "Test the policies of a cluster", c.policyTestCommand()),
		c.importCommand(c.importGitLabCommand()), c.initCommand(), c.explainCommand(), c.schemaCommand(), c.versionCommand())
	return root
}

// group returns a command that only has others below it.
func (c *command) group(name, short string, below *cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: name, Short: short, RunE: c.listCommands,
		// Without it, a flag of an unknown command is reported instead of the command.
		FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true},
	}
	cmd.AddCommand(below)
	return cmd
}

// listCommands answers a command line that ends before the command, or names one that does not exist.
func (c *command) listCommands(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("unknown command %q for %q", args[0], cmd.CommandPath())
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
		c.started, c.useCache = true, noFlag == nil && !noCache
		if c.Puller != nil {
			c.puller = c.Puller(PullOptions{Offline: !c.pull, PlainHTTP: c.plainHTTP, Logf: c.logf})
		}
		c.code, err = do(cmd.Context(), args)
		return err
	}
}

// env reads an environment variable; one that is empty counts as not set.
func (c *command) env(name, otherwise string) string {
	if value, _ := c.Lookup(name); value != "" {
		return value
	}
	return otherwise
}

// logf writes a line to standard error.
func (c *command) logf(format string, args ...any) {
	line := fmt.Sprintf("%s: %s\n", c.Name, report.Plain(finding.WithoutCredentials(fmt.Sprintf(format, args...))))
	printf(c.Stderr, "%s", line)
	if c.logged != nil {
		c.logged(line)
	}
}

// printf ignores errors: standard output is checked when it is flushed, and a lost standard error has nowhere to be reported.
func printf(w io.Writer, format string, args ...any) { _, _ = fmt.Fprintf(w, format, args...) }
