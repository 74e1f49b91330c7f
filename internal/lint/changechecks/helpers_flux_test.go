package changechecks_test

import (
	"strings"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// fluxManifest is a cluster whose Kustomization apps applies apps/plain.yaml beside a release of an empty chart.
type fluxManifest struct {
	Manifest          string
	KustomizationSpec string
}

func (f fluxManifest) Files() Files {
	return FluxRelease{}.Files().With(Files{
		"apps/plain.yaml":         f.Manifest,
		"clusters/prod/apps.yaml": Kustomization{Name: "apps", Path: "./apps", Spec: f.KustomizationSpec}.YAML(),
	})
}

// withChartVersionStrategy makes a HelmRelease deploy its chart only when the version changes, as is Flux's default.
func withChartVersionStrategy(release string) string {
	return strings.Replace(release, "reconcileStrategy: Revision, ", "", 1)
}

// withPruneDisabled returns the manifest of a Kustomization that its own owner must not prune.
func withPruneDisabled(kustomization Kustomization) string {
	annotated := "metadata: {annotations: {" + fluxPruneDisabled + "}, "

	return strings.Replace(kustomization.YAML(), "metadata: {", annotated, 1)
}

// commonMetadata returns the entry of a Flux spec that sets one of the "labels" or "annotations" on all objects.
func commonMetadata(field, entry string) string {
	return "commonMetadata: {" + field + ": {" + entry + "}}"
}

// fluxRootWithSpec returns the bootstrap of the cluster prod, with other entries in place of the root's "prune: true".
func fluxRootWithSpec(spec string) string {
	return strings.Replace(FluxBootstrap("prod"), "prune: true", spec, 1)
}

// withOCISource returns the manifest of a Kustomization that reads the named OCIRepository.
func withOCISource(kustomization Kustomization, name string) string {
	return strings.Replace(kustomization.YAML(), "GitRepository, name: flux-system", "OCIRepository, name: "+name, 1)
}
