package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

func (c *command) secretsPlanCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "plan [flags] -f FILE", Short: "Print what the operator would do with each declared Secret", RunE: c.run(c.planSecrets)}
	cmd.Example = "  portcullis secrets plan -f gitlabsecrets.yaml --existing secrets.yaml"
	c.addFileFlag(cmd)
	c.addOutputFlag(cmd, outputText, outputJSON)
	cmd.Flags().StringArrayVar(&c.existing, "existing", nil, "`PATH` of the existing Secrets, as \"kubectl get secrets -o yaml\" prints them")
	return cmd
}

func (c *command) upgradePlanCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "plan [flags] -f FILE", Short: "Print each chart an upgrade goes through, the values it refuses, and the objects that change", RunE: c.run(c.planUpgrades),
		Example: "  portcullis upgrade plan --from 10.3.0 --to 10.5 -f gitlab.yaml",
	}
	c.addFileFlag(cmd)
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addOutputFlag(cmd, outputText, outputJSON)
	cmd.Flags().StringVar(&c.from, "from", "", "chart `VERSION` that runs (default: status.version)")
	cmd.Flags().StringVar(&c.to, "to", "", "chart `VERSION` to upgrade to, or a minor such as 10.5 (default: what spec.version selects)")
	return cmd
}

// lintKind checks the resources of one GitLab kind in the files of -f, and the documents that cannot be read.
func (c *command) lintKind(ctx context.Context, kind string, checkers lint.Checkers) (*repo.Snapshot, *lint.Result, error) {
	snapshot, err := c.load(ctx, c.files)
	if err != nil {
		return nil, nil, err
	}
	result, err := lint.Run(ctx, snapshot, lint.Options{Checkers: checkers, Cluster: c.target, Only: func(d *repo.Document) bool {
		return d.Problem != nil || d.GetKind() == kind && (d.GetAPIVersion() == "" || repo.GroupOf(d.GetAPIVersion()) == repo.GroupApps)
	}})
	if err == nil && len(result.Entries) == 0 {
		err = fmt.Errorf("no %s found in %s", kind, strings.Join(c.files, ", "))
	}
	return snapshot, result, err
}
