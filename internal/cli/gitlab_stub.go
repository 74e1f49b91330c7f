//go:build !bridge

package cli

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func (*command) gitlabCheckers() lint.Checkers { return nil }

func (c *command) planSecrets(ctx context.Context, _ []string) (int, error) {
	return c.unsupported(ctx, "GitLabSecrets")
}
func (c *command) planUpgrades(ctx context.Context, _ []string) (int, error) {
	return c.unsupported(ctx, "GitLabCore")
}

// unsupported reports each resource of a kind that this build does not have.
func (c *command) unsupported(ctx context.Context, kind string) (int, error) {
	_, result, err := c.lintKind(ctx, kind, nil)
	if err != nil {
		return 0, err
	}
	summary, err := report.Write(c.Stdout, c.output, result, report.Options{})
	return c.exitCode(summary), err
}
