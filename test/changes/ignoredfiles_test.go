package changes_test

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Both checkouts have the ignored claim. If only the base counted it, it would seem to be removed.
func TestAFileThatGitIgnoresIsNoPartOfABaseDirectory(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	dir := FluxCluster(Files{
		".gitignore":      "local.yaml\n",
		"apps/all.yaml":   EmptyConfigMap("a"),
		"apps/local.yaml": Claim{Name: "data", Namespace: "web"}.YAML(),
	}).Write(t)
	runGit(t, "init", "-q", filepath.Join(dir, "old"))
	runGit(t, "init", "-q", filepath.Join(dir, "new"))
	var output strings.Builder
	env := cliEnv(dir, &output, &output)
	env.Ignored = gitfs.Ignored

	exitCode := cli.Run(t.Context(), env, []string{"diff", "--base", "old", "new"})

	g.Expect(exitCode).To(Equal(cli.ExitOK), output.String())
	g.Expect(output.String()).To(ContainSubstring("No changes"))
}

// Downloaded subcharts are usually ignored, and are needed to render. Other ignored files never reach a cluster.
func TestBuildReadsIgnoredSubchartsButNoIgnoredManifests(t *testing.T) {
	g := NewWithT(t)
	files := FluxRelease{Template: ConfigMap{}.YAML()}.Files().With(Files{
		"charts/web/Chart.yaml": `apiVersion: v2
name: web
version: 1.0.0
dependencies: [{name: db, version: 1.0.0}]
`,
		"charts/web/charts/db/Chart.yaml":        "apiVersion: v2\nname: db\nversion: 1.0.0\n",
		"charts/web/charts/db/templates/pg.yaml": pgClaim(),
		"apps/charts/local.yaml":                 EmptyConfigMap("local"),
	})
	var output strings.Builder
	env := cliEnv(writeCheckout(t, files), &output, &output)
	env.Ignored = func(context.Context, string) []string { return []string{"apps/charts", "charts/web/charts"} }

	exitCode := cli.Run(t.Context(), env, []string{"build", "."})

	g.Expect(exitCode).To(Equal(cli.ExitOK), output.String())
	g.Expect(output.String()).To(ContainSubstring("name: pg"))
	g.Expect(output.String()).NotTo(ContainSubstring("name: local"))
}
