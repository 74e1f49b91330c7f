package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The root no longer finds its old folder, so it fails and does not prune the release with its claim. The root is the
// Flux Kustomization that applies its own manifest. It runs with the path clusters/a.
func TestRenamingAClusterFolderLosesNoData(t *testing.T) {
	t.Parallel()

	Case{
		Files: WebChart(dataClaim).With(Files{
			Changed("clusters/a/sync.yaml", "clusters/b/sync.yaml"): FluxBootstrap(Changed("a", "b")),
			Changed("clusters/a/web.yaml", "clusters/b/web.yaml"):   HelmRelease{Name: "web"}.YAML(),
		}),
		WantFindings: []string{"warning SpecNotApplied"},
	}.Check(t)
}

// The new spec.path is in the new folder, which the running root does not read.
func TestARootThatMovesItsOwnFolderNeverGetsItsNewPath(t *testing.T) {
	t.Parallel()

	Case{
		Files:        Files{Changed("clusters/a/sync.yaml", "clusters/b/sync.yaml"): FluxBootstrap(Changed("a", "b"))},
		WantFindings: []string{"warning SpecNotApplied"},
		WantOutput:   "spec.path: Kustomization flux-system/flux-system applies",
	}.Check(t)
}
