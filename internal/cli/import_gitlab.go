//go:build bridge

package cli

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/gitlab/offline"
)

func (c *command) importGitLabCommand() *cobra.Command {
	var release offline.HelmRelease
	var printSecret bool
	cmd := &cobra.Command{
		Use: "gitlab --values FILE --chart-version VERSION --namespace NAMESPACE", Args: cobra.NoArgs,
		Short: "Write a GitLabCore that adopts a Helm release",
		Long: "Converts the output of helm get values into a GitLabCore. What would change, and the remaining steps, go to standard error.\n" +
			"Values that look like credentials are moved to a Secret, which --print-secret prints.\n\n" +
			"Exit codes: 0 the resource is valid, 1 the operator would refuse it, 2 the command failed.",
		Example: "  helm -n gitlab get values gitlab | portcullis import gitlab -f - --chart-version 9.7.1 -n gitlab > gitlab.yaml",
		RunE:    c.run(func(ctx context.Context, _ []string) (int, error) { return c.importGitLab(ctx, release, printSecret) }),
	}
	flags := cmd.Flags()
	flags.StringVarP(&release.File, "values", "f", "", "`FILE` with the output of helm get values; - reads standard input")
	flags.StringVar(&c.chartVersion, "chart-version", "", "`VERSION` of the running chart, as in helm list")
	flags.StringVar(&release.Name, "name", "gitlab", "`NAME` of the Helm release")
	flags.StringVarP(&release.Namespace, "namespace", "n", "", "`NAMESPACE` of the Helm release")
	flags.StringVar(&c.Charts, "charts", "", "`DIR` with that chart (default: HELM_CHARTS, then ./charts)")
	flags.BoolVar(&printSecret, "print-secret", false, "print the Secret with the credentials instead of the GitLabCore")
	c.addClusterFlags(cmd)
	for _, name := range []string{"values", "chart-version", "namespace"} {
		_ = cmd.MarkFlagRequired(name)
	}
	return cmd
}

func (c *command) importGitLab(ctx context.Context, release offline.HelmRelease, printSecret bool) (int, error) {
	if release.ChartVersion = c.chartVersion; release.File == "-" {
		release.File, release.Values = "stdin", c.Stdin
	} else {
		file, err := c.DirFS(filepath.Dir(release.File)).Open(filepath.Base(release.File))
		if err != nil {
			return ExitFailure, fmt.Errorf("--values: %w", err)
		}
		defer func() { _ = file.Close() }()
		release.Values = file
	}
	imported, err := gitlab(c.work).Import(ctx, release, c.work.Target(""))
	if err != nil {
		return ExitFailure, err
	}
	manifest := imported.Secret
	if !printSecret {
		manifest = imported.Resource
		printf(c.Stderr, "%s", imported.Report())
	}
	text, err := manifest()
	printf(c.Stdout, "%s", text)
	if imported.Refused() {
		return ExitFaults, err
	}
	return ExitOK, err
}
