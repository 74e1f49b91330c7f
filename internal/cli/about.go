package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/config"
)

func (c *command) explainCommand() *cobra.Command {
	return &cobra.Command{
		Use:       "explain [CODE|REASON]",
		Args:      cobra.MaximumNArgs(1),
		ValidArgs: docs.Codes(),
		Short:     "Explain a finding code or the reason of a condition, or list all codes",
		Example:   "  portcullis explain SchemaViolation\n  portcullis explain SecretLost",
		RunE:      c.run(c.explain),
	}
}

// explain prints the manual's entry for a finding code or for the reason of a condition. Without an argument, it lists
// the codes.
func (c *command) explain(_ context.Context, args []string) (int, error) {
	if len(args) == 0 {
		for _, code := range docs.Codes() {
			printf(c.Stdout, "%-24s %s\n", code, docs.Summary(code))
		}
		return ExitOK, nil
	}

	// A finding prints its code as [SchemaViolation], and people paste the brackets too.
	query := strings.Trim(args[0], "[]")
	if name, entries := findManualEntries(query); name != "" {
		printf(c.Stdout, "%s\n\n%s\n", name, strings.Join(entries, "\n\n"))
		return ExitOK, nil
	}

	if suggestion := finding.Nearest(query, explainableNames()); suggestion != "" {
		return ExitFailure, fmt.Errorf("unknown code %q; did you mean %q?", args[0], suggestion)
	}
	return ExitFailure, errors.New(config.UnknownCode(args[0]))
}

// findManualEntries looks up a name in any case, and returns its correct spelling. A name that is both a finding code
// and a reason has several entries.
func findManualEntries(query string) (name string, entries []string) {
	for _, code := range docs.Codes() {
		if strings.EqualFold(code, query) {
			name = code
			entries = append(entries, docs.Entry(code))
			if slices.Contains(accept.Codes(), finding.Code(code)) {
				entries = append(entries, howToAccept(finding.Code(code)))
			}
		}
	}
	for _, reason := range docs.Reasons() {
		if strings.EqualFold(reason.Name, query) {
			name = reason.Name
			entries = append(entries, reason.Text)
		}
	}
	return name, entries
}

// howToAccept names the way past a false finding with an acceptable code.
func howToAccept(code finding.Code) string {
	subject := "a warning"
	if code == accept.ErrorCode {
		subject = "an error or a warning"
	}
	return fmt.Sprintf("If %s with this code is wrong for your GitLabCore, Siphon, Orbit or Harbor resource, "+
		"add the line \"%s FIELD\" to its annotation %s.\nManual: docs/troubleshooting.md#accept-a-finding",
		subject, code, accept.Annotation)
}

func explainableNames() []string {
	names := docs.Codes()
	for _, reason := range docs.Reasons() {
		names = append(names, reason.Name)
	}
	return names
}

func (c *command) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version and the supported kinds",
		Example: "  portcullis version\n  portcullis --version",
		Args:    cobra.NoArgs,
		RunE:    c.run(c.version),
	}
}

func (c *command) version(ctx context.Context, _ []string) (int, error) {
	printf(c.Stdout, "portcullis %s\n", c.Build.Version)
	printf(c.Stdout, "built with %s, Helm %s, Kubernetes libraries %s\n", c.Build.Go, c.Build.Helm, c.Build.Kubernetes)
	printf(c.Stdout, "supported kinds: %s\n", lint.JoinKinds(c.work.Checkers(ctx).Kinds()))
	printf(c.Stdout, "renders Flux, Argo CD and Kustomize releases as Helm 4 does, "+
		"and the GitLab kinds and Argo CD before 3.5 as Helm 3 does\n")
	return ExitOK, nil
}
