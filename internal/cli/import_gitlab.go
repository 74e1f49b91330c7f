//go:build bridge

package cli

import (
	"context"
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/gitlab/offline"
)

// maxImportedValues is the size of the largest resource that the webhook checks.
const maxImportedValues = 1 << 20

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
	flags.StringVar(&c.charts, "charts", "", "`DIR` with that chart (default: HELM_CHARTS, then ./charts)")
	flags.BoolVar(&printSecret, "print-secret", false, "print the Secret with the credentials instead of the GitLabCore")
	c.addClusterFlags(cmd)
	for _, name := range []string{"values", "chart-version", "namespace"} {
		_ = cmd.MarkFlagRequired(name)
	}
	return cmd
}

func (c *command) importGitLab(ctx context.Context, release offline.HelmRelease, printSecret bool) (int, error) {
	if len(validation.IsDNS1123Subdomain(release.Name))+len(validation.IsDNS1123Label(release.Namespace)) > 0 {
		return ExitFailure, fmt.Errorf("invalid --name %q or --namespace %q; use those that helm list shows", release.Name, release.Namespace)
	}
	release.ChartVersion = c.chartVersion
	if err := c.readHelmValues(&release); err != nil {
		return ExitFailure, err
	}
	imported, err := c.gitlab().Import(ctx, release, c.target(""))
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

func (c *command) readHelmValues(release *offline.HelmRelease) (err error) {
	input := c.Stdin
	if release.File == "-" {
		release.File = "stdin"
	} else {
		file, err := c.DirFS(filepath.Dir(release.File)).Open(filepath.Base(release.File))
		if err != nil {
			return fmt.Errorf("--values: %w", err)
		}
		defer func() { _ = file.Close() }()
		input = file
	}
	if release.Values, err = io.ReadAll(io.LimitReader(input, maxImportedValues+1)); err != nil {
		return fmt.Errorf("--values: %w", err)
	}
	if len(release.Values) > maxImportedValues {
		return fmt.Errorf("%s exceeds the limit of 1 MiB", release.File)
	}
	return nil
}
