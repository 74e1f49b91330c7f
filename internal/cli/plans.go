package cli

import (
	"github.com/spf13/cobra"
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
