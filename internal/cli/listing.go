package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

func (c *command) valuesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "values [flags] PATH...",
		Short: "Print the merged values that each release passes to its chart",
		RunE:  c.run(c.values),
	}
	cmd.Example = "  portcullis values --origins apps/production"
	c.addPaths(cmd)
	c.addChartsFlag(cmd)
	c.addShowSecretsFlag(cmd)
	cmd.Flags().BoolVar(&c.listing.Origins, "origins", false,
		"show where each value was set: its layer, field and line")
	cmd.Flags().BoolVar(&c.listing.Defaults, "defaults", false, "include the chart's default values")
	return cmd
}

func (c *command) renderCommand() *cobra.Command {
	var namespace string
	render := func(ctx context.Context, paths []string) (int, error) { return c.list(ctx, paths, namespace) }
	cmd := &cobra.Command{
		Use:   "render [flags] PATH...",
		Short: "Print only the objects that Helm charts render, in apply order",
		RunE:  c.run(render),
	}
	cmd.Example = "  portcullis render --pull apps/production\n  portcullis render --rbac -n gitlab -f gitlab.yaml --charts charts | kubectl apply -f -"
	c.addPaths(cmd)
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addShowSecretsFlag(cmd)
	cmd.Flags().StringVarP(&namespace, "namespace", "n", "",
		"use this `NAMESPACE` for GitLab resources without metadata.namespace, and for their ConfigMaps and "+
			"Secrets")
	cmd.Flags().
		BoolVar(&c.listing.RBAC, "rbac", false, "print only the RBAC objects and CRDs that the operator leaves to an administrator")
	return cmd
}

func (c *command) values(ctx context.Context, args []string) (int, error) {
	c.work.NoRender = true
	c.listing.OnlyValues = true
	return c.list(ctx, args, "")
}

// list checks the named files and prints each release that is written there. Findings go to standard error.
func (c *command) list(ctx context.Context, paths []string, namespace string) (int, error) {
	if namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0 {
		return 0, fmt.Errorf("--namespace must be the name of a namespace, such as gitlab (found %q)", namespace)
	}

	result, err := c.work.Releases(ctx, paths, namespace)
	if err != nil {
		return 0, err
	}

	printed, err := c.listing.Write(result)
	if err != nil {
		return 0, err
	}

	report.WriteLines(c.Stderr, report.Lines(result.Entries...), false)
	summary := report.Summarize(result, report.Options{})
	if printed == 0 && summary.Failed == 0 {
		return 0, fmt.Errorf("no resources with chart values found in %s", strings.Join(paths, ", "))
	}

	return c.exitCode(summary), nil
}
