//go:build !bridge

package cli

import (
	"errors"

	"github.com/spf13/cobra"
)

func (*command) statusCommand() *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show the GitLab instances of a cluster (needs a build with -tags bridge)", DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return errors.New("GitLabCore is not supported by this build of portcullis; rebuild it with -tags bridge")
		},
	}
}
