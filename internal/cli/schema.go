package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/config"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

func (c *command) schemaCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "schema [flags] KIND | config | -f FILE",
		Short:   "Print a JSON schema for editors: of a kind with its chart's values, or of .portcullis.yaml",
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
	cmd.Flags().StringArrayVarP(&c.files, "filename", "f", nil, "`FILE` with a resource, whose kind and version are used; - reads standard input")
	cmd.Flags().StringVar(&c.chartVersion, "chart-version", "", "`VERSION` of the chart (default: the newest)")
	return cmd
}

// schema prints the JSON schema of a kind.
func (c *command) schema(ctx context.Context, args []string) (int, error) {
	if slices.Equal(args, []string{"config"}) {
		return ExitOK, report.WriteJSON(c.Stdout, config.JSONSchema())
	}
	in, err := c.load(ctx, c.files)
	if err != nil {
		return 0, err
	}
	checkers := c.checkers(ctx)
	var d *repo.Document
	if len(args) > 0 {
		d, err = ofKind(args[0], checkers.Kinds())
	} else {
		d, err = first(in, c.files[0], checkers.Kinds())
	}
	if err != nil {
		return 0, err
	}
	u := checkers.InNamespace(d.DeepCopy())
	if c.chartVersion != "" {
		u.Object["spec"] = map[string]any{"version": map[string]any{"type": "Static", "version": c.chartVersion}}
	}
	document, err := checkers.For(u.GroupVersionKind()).Schema(ctx, lint.Request{Target: c.target(d.Cluster), Object: u, Resources: in.Cluster(d.Cluster)})
	if err != nil {
		return 0, err
	}
	return ExitOK, report.WriteJSON(c.Stdout, document)
}

// ofKind returns an empty resource of a kind, which may be written in lower case.
func ofKind(name string, supported []schema.GroupVersionKind) (*repo.Document, error) {
	i := slices.IndexFunc(supported, func(k schema.GroupVersionKind) bool { return strings.EqualFold(k.Kind, name) })
	if i < 0 {
		return nil, fmt.Errorf("unknown kind %q; supported: %s", name, lint.JoinKinds(supported))
	}
	d := &repo.Document{}
	d.SetGroupVersionKind(supported[i])
	return d, nil
}

// first returns the first resource of a supported kind.
func first(in *repo.Snapshot, file string, supported []schema.GroupVersionKind) (*repo.Document, error) {
	for _, d := range in.Documents {
		if slices.Contains(supported, d.GroupVersionKind()) {
			return d, nil
		}
	}
	return nil, fmt.Errorf("no resource of a supported kind found in %s; supported: %s", file, lint.JoinKinds(supported))
}
