package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A Kustomization that prunes deletes the objects that leave its files, and all its objects if it is renamed.
func TestAChangeThatMakesFluxPruneDataIsDataLoss(t *testing.T) {
	renamedKustomization := func(spec string) Files {
		return FluxRelease{Template: dataClaim}.Files().With(Files{
			"clusters/prod/apps.yaml": Kustomization{Name: Changed("apps", "all"), Path: "./apps", Spec: spec}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			Name: "accepts a loss that the configuration ignores",
			Files: fluxManifest{
				Manifest:          Removed(Namespace("shop")),
				KustomizationSpec: "prune: true",
			}.Files().With(Files{
				".portcullis.yaml": Added(
					`{version: 1, ignores: [{code: DataLoss, resource: "Namespace shop", reason: unused}]}`,
				),
			}),
		},
		{
			Name:         "refuses a removed Namespace",
			Files:        fluxManifest{Manifest: Removed(Namespace("shop")), KustomizationSpec: "prune: true"}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   fluxPruneDisabled,
		},
		{
			// The Kustomization may read the new files while it still has its old spec.
			Name: "refuses a removal in the commit that turns pruning off",
			Files: fluxManifest{
				Manifest:          Removed(Namespace("shop")),
				KustomizationSpec: "prune: " + Changed("true", "false"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "commit the change to spec.prune first",
		},
		{
			Name: "accepts a removed Namespace with pruning disabled by a label",
			Files: fluxManifest{
				Manifest: Removed(Object{
					Kind:     "Namespace",
					Name:     "shop",
					Metadata: "labels: {kustomize.toolkit.fluxcd.io/prune: disabled}",
				}.YAML()),
				KustomizationSpec: "prune: true",
			}.Files(),
		},
		{
			Name:         "refuses a renamed Kustomization",
			Files:        renamedKustomization("prune: true"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "clusters/prod/apps.yaml:4", // The line of the Kustomization's name.
		},
		{
			Name:  "accepts a renamed Kustomization that does not prune",
			Files: renamedKustomization("prune: false"),
		},
		{
			Name:  "accepts a renamed Kustomization that orphans its objects",
			Files: renamedKustomization("prune: true, deletionPolicy: Orphan"),
		},
		{
			// Only the new Kustomization gets "prune: false". The old one is deleted with the spec that it had.
			Name:         "refuses a rename in the commit that turns pruning off",
			Files:        renamedKustomization("prune: " + Changed("true", "false")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a Namespace that moves to another Kustomization",
			Files: fluxManifest{
				Manifest:          Removed(Namespace("shop")),
				KustomizationSpec: "prune: true",
			}.Files().With(Files{"clusters/prod/ns.yaml": Added(Namespace("shop"))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Kustomization flux-system/flux-system takes it over",
		},
		{
			Name:         "refuses a removed claim with no known owner",
			Files:        Files{"a.yaml": Namespace("shop") + Removed(dataClaim)},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
