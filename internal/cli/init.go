package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/config"
)

func (c *command) initCommand() *cobra.Command {
	var dryRun bool
	cmd := &cobra.Command{
		Use:     "init [flags] [DIR]",
		Args:    cobra.MaximumNArgs(1),
		Short:   "Create " + config.FileName + ", with the clusters and root charts found in your repository",
		Example: "  portcullis init\n  portcullis init --dry-run",
		RunE: c.run(func(ctx context.Context, args []string) (int, error) {
			return ExitOK, c.initConfig(ctx, cmp.Or(cmp.Or(args...), "."), dryRun)
		}),
	}
	c.addChartsFlag(cmd)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "print the file instead of writing it")
	return cmd
}

func (c *command) initConfig(ctx context.Context, dir string, dryRun bool) error {
	at, found, err := c.work.Discover(ctx, dir, dryRun)
	if err != nil {
		return err
	}

	text, err := found.Text()
	if dryRun || err != nil {
		printf(c.Stdout, "%s", text)
		return err
	}

	file := at.DisplayPath(config.FileName)
	if err := c.CreateFile(file, text); err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}

	printf(
		c.Stdout,
		"wrote %s (clusters: %d); review it, then run: %s validate %s\n",
		file,
		len(found.Clusters),
		c.Name,
		at.DisplayPath("."),
	)
	if found.NeedsArgoCDClusters() {
		printf(
			c.Stdout,
			"an ApplicationSet selects clusters that are not in the repository; list them under argocd.clusters\n",
		)
	}

	return nil
}
