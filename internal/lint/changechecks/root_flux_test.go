package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The Kustomization flux-system applies itself. If its build no longer has it, it deletes itself and all below it.
func TestAFluxRootThatLeavesItsOwnFilesPrunesTheCluster(t *testing.T) {
	unlistsRoot := "resources: [" + Removed("flux-system, ") + "apps.yaml]"
	// The listing is the root's kustomization.yaml. Its entry flux-system is the folder with the root's own manifest.
	cluster := func(bootstrap, listing string) Files {
		return Files{
			"clusters/prod/flux-system/gotk-sync.yaml":     bootstrap,
			"clusters/prod/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]",
			"clusters/prod/kustomization.yaml":             listing,
			"clusters/prod/apps.yaml": Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: "prune: true",
			}.YAML(),
			"apps/all.yaml": dataClaim,
		}
	}
	unlistRootBesideFluxInstance := func(spec string) Files {
		return cluster(
			FluxBootstrap("prod"),
			"resources: ["+Removed("flux-system, ")+"apps.yaml, flux.yaml]",
		).With(Files{
			"clusters/prod/flux.yaml": Object{
				APIVersion: "fluxcd.controlplane.io/v1",
				Kind:       "FluxInstance",
				Name:       "flux",
				Namespace:  "flux-system",
				Body:       "spec: {distribution: {version: 2.x}, " + spec + "}",
			}.YAML(),
		})
	}
	rootWithPruneDisabled := strings.ReplaceAll(
		FluxBootstrap("prod"),
		"namespace: flux-system",
		"namespace: flux-system, labels: {kustomize.toolkit.fluxcd.io/prune: disabled}",
	)
	renamedRoot := strings.Replace(
		FluxBootstrap("prod"),
		"Kustomization\nmetadata: {name: flux-system",
		"Kustomization\nmetadata: {name: "+Changed("flux-system", "root"),
		1,
	)

	RunCases(t, []Case{
		{
			Name:         "refuses a root that is no longer listed",
			Files:        cluster(FluxBootstrap("prod"), unlistsRoot),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "prod/kustomization.yaml:1:.*prunes itself; keep that resource",
		},
		{
			Name:  "accepts a root that stays listed",
			Files: cluster(FluxBootstrap("prod"), "resources: [flux-system, apps.yaml]"+Added("\n# a")),
		},
		{
			Name:  "accepts an unlisted root that does not prune",
			Files: cluster(fluxRootWithSpec("prune: false"), unlistsRoot),
		},
		{
			Name:         "refuses an unlisted root whose pruning is turned off in the same commit",
			Files:        cluster(fluxRootWithSpec("prune: "+Changed("true", "false")), unlistsRoot),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts an unlisted root that orphans its objects",
			Files: cluster(fluxRootWithSpec("prune: true, deletionPolicy: Orphan"), unlistsRoot),
		},
		{
			Name:  "accepts an unlisted root that is suspended",
			Files: cluster(fluxRootWithSpec("prune: true, suspend: true"), unlistsRoot),
		},
		{
			Name:  "accepts an unlisted root with pruning disabled by a label",
			Files: cluster(rootWithPruneDisabled, unlistsRoot),
		},
		{
			Name: "reports no loss if the root's build fails",
			Files: cluster(
				FluxBootstrap("prod"),
				"resources: ["+Changed("flux-system", "gone.yaml")+", apps.yaml]",
			),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
		},
		{
			Name: "accepts a listed root with a new spec",
			Files: cluster(
				fluxRootWithSpec("prune: true, timeout: "+Changed("1m", "2m")),
				"resources: [flux-system, apps.yaml]",
			),
		},
		{
			Name: "refuses an unlisted root even if a child fails to build",
			Files: cluster(
				FluxBootstrap("prod"),
				"resources: ["+Removed("flux-system, ")+"apps.yaml, more.yaml]",
			).With(Files{
				"clusters/prod/more.yaml": Kustomization{Name: "more", Path: "./gone", Spec: "prune: true"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a renamed root",
			Files: cluster(
				renamedRoot,
				"resources: [flux-system, apps.yaml]",
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if a FluxInstance may take the root over",
			Files: unlistRootBesideFluxInstance(
				"sync: {kind: GitRepository, url: https://git.example.com/fleet.git, ref: refs/heads/main, " +
					"path: clusters/prod}",
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantOutput:   "FluxInstance flux-system/flux takes it over",
		},
		{
			Name:         "refuses the change if the FluxInstance has no sync",
			Files:        unlistRootBesideFluxInstance(""),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantOutput:   "PersistentVolumeClaim web/data is deleted with the data on its volume",
		},
		{
			Name: "refuses a root that moves out of its old path",
			Files: Files{
				Changed("clusters/a/sync.yaml", "clusters/b/sync.yaml"): FluxBootstrap(Changed("a", "b")),
				Changed("clusters/a/data.yaml", "clusters/b/data.yaml"): dataClaim,
				"clusters/a/rest.yaml": EmptyConfigMap("rest"),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "is no longer in its own source, so it prunes itself",
		},
		{
			Name: "accepts the removal of a whole cluster",
			Files: Files{
				inRemovedFolder("clusters/prod/sync.yaml"): Removed(FluxBootstrap("prod") + dataClaim),
				"clusters/test/sync.yaml":                  FluxBootstrap("test"),
			},
		},
	})
}
