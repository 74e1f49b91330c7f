package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

func (c *command) planSecretsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "secrets [flags] PATH...",
		Short: "Preview which keys of GitLab's Secrets the operator would keep or generate",
		Long: "Shows what the operator would do with each key that a GitLabSecrets declares. It prints no values.\n" +
			pathsHelp + "\n\n" +
			"Exit codes: 0 no errors, 1 a key needs your action or a resource is invalid, 2 the command failed.",
		Example: "  portcullis plan secrets gitlabsecrets.yaml --existing secrets.yaml",
		RunE:    c.run(c.planSecrets),
	}

	c.addPaths(cmd)
	c.addOutputFlag(cmd, outputText, outputJSON)
	cmd.Flags().StringArrayVar(&c.existing, "existing", nil,
		"tell the plan which Secrets already exist: `PATH` is the output of \"kubectl get secrets -o yaml\"")

	return cmd
}

func (c *command) planUpgradeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "upgrade [flags] PATH...",
		Short: "Preview each step of a GitLab upgrade with your values",
		Long: "Renders a GitLabCore with each chart on its upgrade path. For each chart, it shows the values\n" +
			"that are refused and the objects that change.\n" +
			pathsHelp + "\n\n" +
			"Exit codes: 0 no errors, 1 there is no path or a chart refuses the resource, 2 the command failed.",
		Example: "  portcullis plan upgrade --pull --from 10.1.2 --to 10.3 gitlab.yaml\n" +
			"  kubectl -n gitlab get gitlabcore gitlab -o yaml | portcullis plan upgrade --pull --to 10.3 -",
		RunE: c.run(c.planUpgrades),
	}

	c.addPaths(cmd)
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addOutputFlag(cmd, outputText, outputJSON)
	cmd.Flags().StringVar(&c.from, "from", "", "start from this chart `VERSION` (default: status.version)")
	cmd.Flags().StringVar(&c.to, "to", "",
		"upgrade to this chart `VERSION`, or to a minor such as 10.5 (default: what spec.version selects)")

	return cmd
}

// formerPlanCommand turns "plan NAME" into the hidden command "NAME plan", a second name that the manual shows.
func (c *command) formerPlanCommand(plan *cobra.Command) *cobra.Command {
	name := plan.Name()
	plan.Use = "plan [flags] PATH..."

	former := c.group(name, fmt.Sprintf(`"%[1]s plan" is the former name of "plan %[1]s"`, name), plan)
	former.Hidden = true

	return former
}
