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
		Use:   "schema [flags] KIND | config | values CHART | -f FILE",
		Short: "Print a JSON schema, so that your editor can complete chart values or .portcullis.yaml",
		Long: "Prints a JSON schema, so that your editor can complete a resource, a values file or .portcullis.yaml.\n" +
			"CHART is a folder, an archive, REPO/NAME or a URL, as for Helm.",
		Example: "  portcullis schema --pull -f release.yaml > release.schema.json\n" +
			"  portcullis schema values gitlab/gitlab --chart-version 10.3.0 > values.editor.json\n" +
			"  portcullis schema config",
		Args: func(_ *cobra.Command, args []string) error {
			if asksForValuesSchema(args) {
				if len(args) != 2 || len(c.files) > 0 {
					return errors.New("must specify one chart and no file, as in: schema values ./chart")
				}
				return nil
			}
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
	if asksForValuesSchema(args) {
		return c.valuesSchema(ctx, args[1])
	}
	document, err := c.work.Schema(ctx, cmp.Or(args...), c.files, c.chartVersion)
	if err != nil {
		return 0, err
	}
	return ExitOK, report.WriteJSON(c.Stdout, document)
}

func asksForValuesSchema(args []string) bool { return len(args) > 0 && args[0] == "values" }

func (c *command) valuesSchema(ctx context.Context, chart string) (int, error) {
	if c.Helm == nil {
		return ExitFailure, errNoHelm
	}

	helm := c.Helm(ctx, HelmDownload{PlainHTTP: c.plainHTTP})
	document, err := c.work.ValuesSchema(ctx, helm, chart, c.chartVersion)
	if err != nil {
		return ExitFailure, err
	}
	return ExitOK, report.WriteJSON(c.Stdout, document)
}
