package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkUnservedKinds reports custom resources whose kind or version only comes with the crds folder of the new chart.
// "helm upgrade" does not apply that folder, so the upgrade fails. Each version of a kind is reported once.
func checkUnservedKinds(_ context.Context, comparison *compare.Comparison) []Finding {
	if !slices.ContainsFunc(comparison.Head.Releases, isUpgradedByHelmCommand) {
		return nil
	}

	runningCRDs := indexCRDs(comparison.Base)
	newCRDs := indexCRDs(comparison.Head)

	var findings []Finding
	reported := map[string]bool{}
	for _, resource := range comparison.Head.Nodes {
		api := apiVersionAndKind(resource)
		upgrade := comparison.UpgradeOf(resource)
		if upgrade == nil || !isAppliedOnUpgrade(resource) || reported[api] {
			continue
		}

		crd := newCRDs.findServing(resource)
		if crd == nil || crd.Role != deploy.CRDFolder {
			continue
		}
		if runningCRDs.findServing(resource) != nil || isVersionKnownAsServed(comparison.Base, resource) {
			continue
		}

		reported[api] = true
		fault := unservedKindFault(resource, crd)
		findings = append(findings, objectFinding(resource, chartVersionEdit(upgrade), fault, compare.Certainty{}))
	}

	return findings
}

func unservedKindFault(resource, crd *compare.Node) finding.Fault {
	const format = "the upgrade fails until CRD %s is applied: %s needs %s, and Helm does not upgrade the crds folder"

	steps := []finding.Step{
		{Do: `apply that CRD, which "helm show crds" prints`},
		{Do: "run this check again with", Copy: "--api-versions " + apiVersionAndKind(resource)},
	}
	return finding.Fault{
		Code:    finding.CRDNotUpgraded,
		Message: fmt.Sprintf(format, crd.GetName(), resource, resource.GetAPIVersion()),
		Fixes:   []finding.Fix{{Steps: steps}},
	}
}

// isVersionKnownAsServed reports whether --crds, --api-versions or a running object shows that the cluster serves
// the kind and version of a resource.
func isVersionKnownAsServed(base *compare.Side, resource *compare.Node) bool {
	gvk := resource.GroupVersionKind()
	for _, manifest := range base.CRDs {
		crd := definition.ReadCRD(manifest)
		if crd == nil || crd.Kind != gvk.GroupKind() {
			continue
		}
		if _, served := crd.Version(gvk.Version); served {
			return true
		}
	}

	declared := base.Options.Cluster(resource.Entry.Cluster).Capabilities.APIVersions
	if slices.Contains(declared, apiVersionAndKind(resource)) {
		return true
	}

	return slices.ContainsFunc(base.Nodes, func(old *compare.Node) bool { return old.GroupVersionKind() == gvk })
}

// apiVersionAndKind names the type of an object as --api-versions expects it, such as "apps/v1/Deployment".
func apiVersionAndKind(node *compare.Node) string {
	return node.GetAPIVersion() + "/" + node.GetKind()
}
