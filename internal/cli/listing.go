package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func (c *command) valuesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "values [flags] -f FILE", Short: "Print the effective chart values", RunE: c.run(c.values)}
	cmd.Example = "  portcullis values --origins -f apps/production"
	c.addFileFlag(cmd)
	c.addChartsFlag(cmd)
	c.addShowSecretsFlag(cmd)
	cmd.Flags().BoolVar(&c.origins, "origins", false, "list each value with the layer, the field and the line that set it")
	cmd.Flags().BoolVar(&c.defaults, "defaults", false, "include the chart's default values")
	return cmd
}

func (c *command) renderCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "render [flags] -f FILE", Short: "Print the rendered objects in apply order", RunE: c.run(c.render)}
	cmd.Example = "  portcullis render --pull -f apps/production\n  portcullis render --rbac -f gitlab.yaml | kubectl apply -f -"
	c.addFileFlag(cmd)
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addShowSecretsFlag(cmd)
	cmd.Flags().BoolVar(&c.rbac, "rbac", false, "print only the RBAC objects and CRDs that the operator leaves to an administrator")
	return cmd
}

func (c *command) listing() report.Listing {
	return report.Listing{Out: c.Stdout, ShowSecrets: c.showSecrets, Origins: c.origins, Defaults: c.defaults, RBAC: c.rbac}
}

// values prints the effective values of every release, also of one with errors: its values may be the cause.
func (c *command) values(ctx context.Context, _ []string) (int, error) {
	c.noRender = true
	return c.printEach(ctx, c.listing().Values)
}

func (c *command) render(ctx context.Context, _ []string) (int, error) {
	return c.printEach(ctx, func(e *lint.Entry) error {
		notApplied, err := c.listing().Objects(e)
		for _, sentence := range notApplied {
			c.logf("%s: %s", e.Resource, sentence)
		}
		return err
	})
}

// printEach checks the files of -f and prints each release that is written there. Findings go to standard error.
func (c *command) printEach(ctx context.Context, show func(*lint.Entry) error) (int, error) {
	snapshot, err := c.load(ctx, c.files)
	if err != nil {
		return 0, err
	}
	result, err := lint.Run(ctx, snapshot, lint.Options{Checkers: c.checkers(ctx), Cluster: c.target, NoRender: c.noRender, Keep: true, Roots: c.config.Roots(c.loaded)})
	if err != nil {
		return 0, err
	}
	c.applyConfig(result, snapshot, false)
	printed := 0
	for _, e := range result.Entries {
		if c.noRender {
			e.OnlyValues(c.defaults)
		}
		if e.Release == nil || e.Parent != nil {
			continue
		}
		if printed++; printed > 1 {
			printf(c.Stdout, "---\n")
		}
		if err := show(e); err != nil {
			return 0, err
		}
	}
	report.WriteLines(c.Stderr, report.Lines(result.Entries...), false)
	summary := report.Summarize(result, report.Options{})
	if printed == 0 && summary.Failed == 0 {
		return 0, fmt.Errorf("no resources with chart values found in %s", strings.Join(c.files, ", "))
	}
	return c.exitCode(summary), nil
}
