package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Build holds the versions of the program and of what it was built with.
type Build struct {
	Version              string
	Go, Helm, Kubernetes string
}

func (c *command) versionCommand() *cobra.Command {
	return &cobra.Command{Use: "version", Short: "Print the version and the supported kinds", Example: "  portcullis version", Args: cobra.NoArgs, RunE: c.run(c.version)}
}

func (c *command) version(ctx context.Context, _ []string) (int, error) {
	printf(c.Stdout, "portcullis %s\n", c.Build.Version)
	printf(c.Stdout, "built with %s, Helm %s, Kubernetes libraries %s\n", c.Build.Go, c.Build.Helm, c.Build.Kubernetes)
	printf(c.Stdout, "supported kinds: %s\n", lint.JoinKinds(c.checkers(ctx).Kinds()))
	return ExitOK, nil
}
