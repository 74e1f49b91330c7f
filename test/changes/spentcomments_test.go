package changes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

func TestACommentAcceptsOnlyTheLossOfItsOwnChange(t *testing.T) {
	const (
		comment = " # portcullis:ignore DataLoss test data"
		note    = "from an earlier change"
	)

	// The text follows "name: " on the line at which a rename is reported.
	claim := func(text string) string {
		return "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: " + text +
			"\n  namespace: web\nspec: " + Claim{}.SpecYAML() + "\n"
	}
	cluster := func(manifests string) Files { return FluxApps{Spec: "prune: true", Manifests: manifests}.Files() }
	rename := Changed("pages", "files")

	RunCases(t, []Case{
		{
			Name:       "accepts a comment that the change adds",
			Files:      cluster(claim(rename + Added(comment))),
			WantOutput: "1 ignored",
		},
		{
			Name:         "refuses a comment that the base has too",
			Files:        cluster(claim(rename + comment)),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   note,
		},
		{
			Name:       "accepts the old comment with a new reason",
			Files:      cluster(claim(rename + comment + Added(" again"))),
			WantOutput: "1 ignored",
		},
		{
			Name:       "accepts the advised comment after the old comment",
			Files:      cluster(claim(rename + comment + Added(" # portcullis:ignore DataLoss REASON"))),
			WantOutput: "1 ignored",
		},
		{
			Name:       "accepts a new comment although another line has the same text",
			Files:      cluster(claim("cache"+comment) + claim(rename+Added(comment))),
			WantOutput: "1 ignored",
		},
		{
			Name: "refuses an old comment whose file moves",
			Files: cluster("").With(Files{
				"apps/old.yaml": Removed(claim("pages" + comment)),
				"apps/new.yaml": Added(claim("files" + comment)),
			}),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts an entry of the configuration that the base has too",
			Files: cluster(claim(rename)).With(Files{
				configFile: "{version: 1, ignores: [{code: DataLoss, resource: pages, reason: test data}]}",
			}),
			WantOutput: "1 ignored",
		},
	})
}
