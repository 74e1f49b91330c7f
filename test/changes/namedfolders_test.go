package changes_test

import (
	"context"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A named overlay stands for all that it builds, and not for its siblings or for the overlays that include it.
func TestValidatingAnOverlayReportsExactlyTheFilesThatItBuilds(t *testing.T) {
	const invalidPort = "99999"
	builtByProd := []string{"base", "deep", "part", "overlays/prod"}
	allFolders := slices.Concat(builtByProd, []string{"overlays/test", "apps"})

	for seed := range 2 * *layoutSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 7))
			files := Files{
				"base/kustomization.yaml": "resources: [all.yaml, ../deep]\n",
				"deep/kustomization.yaml": "resources: [all.yaml]\n",
				"part/kustomization.yaml": "kind: Component\nresources: [all.yaml]\n",
				"overlays/prod/kustomization.yaml": "resources: [../../base, all.yaml]\ncomponents: [../../part]\n" +
					oneOf(random, "", "namespace: web\n"),
				"overlays/test/kustomization.yaml": "resources: [../../base, all.yaml]\n",
				"apps/kustomization.yaml":          "resources: [../overlays/prod, all.yaml]\n",
			}
			built := oneOf(random, "overlays/prod", "apps")
			files["clusters/prod/sync.yaml"] = oneOf(
				random,
				Application{Name: "web", Path: built}.YAML(),
				FluxBootstrap("prod")+
					Kustomization{Name: "web", Path: built, Spec: "prune: true, targetNamespace: web"}.YAML(),
				"",
			)
			wantError := map[string]bool{}
			for i, dir := range allFolders {
				port := oneOf(random, "80", invalidPort)
				files[dir+"/all.yaml"] = Object{
					Kind: "Service",
					Name: fmt.Sprint("s", i),
					Body: "spec: {ports: [{port: " + port + ", targetPort: 80}]}",
				}.YAML()
				wantError[dir+"/all.yaml"] = port == invalidPort && slices.Contains(builtByProd, dir)
			}

			findings := validateAsJSON(t, writeCheckout(t, files), nil, "overlays/prod")

			for file, want := range wantError {
				isErrorInFile := func(f jsonFinding) bool { return f.File == file && f.Severity == "error" }
				if got := slices.ContainsFunc(findings, isErrorInFile); got != want {
					t.Errorf("error reported in %s = %t, want %t; findings: %v", file, got, want, findings)
				}
			}
		})
	}
}

// Each cluster has an invalid Service of its own, and both share a third.
func TestValidatingTheFolderOfAClusterReportsNoOtherCluster(t *testing.T) {
	g := NewWithT(t)
	files := Files{}
	for _, name := range []string{"prod", "stage"} {
		files["clusters/"+name+"/sync.yaml"] = FluxBootstrap(name) +
			pruningKustomization("shared", "./shared") +
			Kustomization{Name: "own", Path: "./" + name, Spec: "prune: true"}.YAML()
		files[name+"/all.yaml"] = Object{
			Kind:      "Service",
			Name:      name,
			Namespace: "web",
			Body:      "spec: {ports: [{port: 99999}]}",
		}.YAML()
	}
	files["shared/all.yaml"] = Object{
		Kind:      "Service",
		Name:      "shared",
		Namespace: "web",
		Body:      "spec: {ports: [{port: 99999}]}",
	}.YAML()

	output, exitCode := runWithoutBase(t, files, "validate", "-o", "json", "clusters/prod")

	g.Expect(exitCode).To(Equal(cli.ExitFaults), output)
	g.Expect(output).To(ContainSubstring("prod/all.yaml"))
	g.Expect(output).To(ContainSubstring("shared/all.yaml"))
	g.Expect(output).NotTo(ContainSubstring("stage"))
}

// The Kustomization that prunes the claim lies outside the named folder, and must be read from Git all the same.
func TestValidatingAFolderAgainstACommitReportsALossInItsCluster(t *testing.T) {
	g := NewWithT(t)
	removedClaim := Files{"apps/claim.yaml": Removed(Claim{Name: "data", Namespace: "web"}.YAML())}
	dir := FluxRelease{}.Files().With(removedClaim).Write(t)
	checkout := filepath.Join(dir, "new")
	gitDir := "--git-dir=" + filepath.Join(checkout, ".git")
	runGit(t, gitDir, "--work-tree", checkout, "init", "-q")
	runGit(t, gitDir, "--work-tree", filepath.Join(dir, "old"), "add", "-A")
	runGit(t, gitDir, "--work-tree", checkout,
		"-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", "base")

	var output strings.Builder
	env := cliEnv(checkout, &output, &output)
	env.MergeBase = func(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error) {
		return gitfs.OpenBase(ctx, dir, revision, work)
	}

	exitCode := cli.Run(t.Context(), env, []string{"validate", "--base", "HEAD", "apps"})

	g.Expect(output.String()).To(ContainSubstring("DataLoss"))
	g.Expect(exitCode).To(Equal(cli.ExitFaults), output.String())
}
