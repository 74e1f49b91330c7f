package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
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

func (c *command) explain(_ context.Context, args []string) (int, error) {
	if len(args) == 0 {
		for _, code := range docs.Codes() {
			printf(c.Stdout, "%-24s %s\n", code, docs.Summary(code))
		}
		return ExitOK, nil
	}

	word := strings.Trim(args[0], "[]")
	var name string
	var parts []string
	known := docs.Codes()
	for _, code := range known {
		if strings.EqualFold(code, word) {
			name = code
			parts = append(parts, docs.Entry(code))
		}
	}

	for _, reason := range docs.Reasons() { // Some names are both.
		known = append(known, reason.Name)
		if strings.EqualFold(reason.Name, word) {
			name = reason.Name
			parts = append(parts, reason.Text)
		}
	}

	if name != "" {
		printf(c.Stdout, "%s\n\n%s\n", name, strings.Join(parts, "\n\n"))
		return ExitOK, nil
	}
	if near := schema.Nearest(word, known); near != "" {
		return 0, fmt.Errorf("unknown code %q; did you mean %q?", args[0], near)
	}

	return 0, errors.New(config.UnknownCode(args[0]))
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
	printf(
		c.Stdout,
		"renders Flux, Argo CD and Kustomize releases as Helm 4 does, and the GitLab kinds and Argo CD before 3.5 as Helm 3 does\n",
	)
	return ExitOK, nil
}
