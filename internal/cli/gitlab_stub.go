//go:build !bridge

package cli

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

func gitlabCheckers(*workspace.Workspace) lint.Checkers { return nil }

func (c *command) planSecrets(ctx context.Context, paths []string) (int, error) {
	return c.unsupported(ctx, paths, "GitLabSecrets")
}
func (c *command) planUpgrades(ctx context.Context, paths []string) (int, error) {
	return c.unsupported(ctx, paths, "GitLabCore")
}

// unsupported reports each resource of a kind that this build does not have.
func (c *command) unsupported(ctx context.Context, paths []string, kind string) (int, error) {
	_, result, err := c.work.Kind(ctx, paths, kind, nil)
	if err != nil {
		return 0, err
	}
	summary, err := report.Write(c.Stdout, c.output, result, report.Options{})
	return c.exitCode(summary), err
}

func (*command) importGitLabCommand() *cobra.Command {
	return &cobra.Command{
		Use: "gitlab", Short: "Write a GitLabCore that adopts a Helm release (needs a build with -tags bridge)", DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return errors.New("GitLabCore is not supported by this build of portcullis; rebuild it with -tags bridge")
		},
	}
}
