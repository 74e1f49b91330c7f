package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/config"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func (c *command) schemaCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "schema [flags] KIND | config | -f FILE",
		Short:   "Print a JSON schema, so that your editor can check chart values or .portcullis.yaml",
		Example: "  portcullis schema --pull -f release.yaml > release.schema.json\n  portcullis schema config",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args)+len(c.files) != 1 {
				return errors.New("must specify either a kind such as gitlabcore, or a file with -f")
			}
			return nil
		},
		RunE: c.run(c.schema),
	}
	c.addChartsFlag(cmd)
	cmd.Flags().StringArrayVarP(&c.files, "filename", "f", nil,
		"print the schema for the kind and chart of the resource in `FILE`; - reads standard input")
	cmd.Flags().StringVar(&c.chartVersion, "chart-version", "",
		"describe the values of this chart `VERSION` (default: the newest)")
	return cmd
}

func (c *command) schema(ctx context.Context, args []string) (int, error) {
	if slices.Equal(args, []string{"config"}) {
		return ExitOK, report.WriteJSON(c.Stdout, config.JSONSchema())
	}
	document, err := c.work.Schema(ctx, cmp.Or(args...), c.files, c.chartVersion)
	if err != nil {
		return 0, err
	}
	return ExitOK, report.WriteJSON(c.Stdout, document)
}
