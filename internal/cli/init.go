package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/config"
)

func (c *command) initCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "init [flags] [DIR]",
		Args:    cobra.MaximumNArgs(1),
		Short:   "Create " + config.FileName + ", with the clusters and root charts found in your repository",
		Example: "  portcullis init\n  portcullis init --dry-run",
	}

	c.addChartsFlag(cmd)
	dryRun := cmd.Flags().Bool("dry-run", false, "print the file instead of writing it")

	cmd.RunE = c.run(func(ctx context.Context, args []string) (int, error) {
		dir := "."
		if len(args) > 0 && args[0] != "" {
			dir = args[0]
		}
		return ExitOK, c.initConfig(ctx, dir, *dryRun)
	})
	return cmd
}

// initConfig discovers the layout of the repository at dir, and writes it to a new configuration file.
func (c *command) initConfig(ctx context.Context, dir string, dryRun bool) error {
	repository, discovered, err := c.work.Discover(ctx, dir, dryRun)
	if err != nil {
		return err
	}

	text, err := discovered.Text()
	if dryRun || err != nil {
		printf(c.Stdout, "%s", text)
		return err
	}

	file := repository.DisplayPath(config.FileName)
	if err := c.CreateFile(file, text); err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}

	nextCommand := c.Name + " validate " + repository.DisplayPath(".")
	printf(c.Stdout, "wrote %s (clusters: %d); review it, then run: %s\n", file, len(discovered.Clusters), nextCommand)
	if discovered.NeedsArgoCDClusters() {
		printf(c.Stdout, "an ApplicationSet selects clusters that are not in the repository; "+
			"list them under argocd.clusters\n")
	}
	return nil
}
