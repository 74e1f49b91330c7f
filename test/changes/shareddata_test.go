package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// If two Kustomizations apply one claim, removing it from either deletes the data that the other still needs.
func TestAClaimThatTwoKustomizationsPruneIsAConflict(t *testing.T) {
	const conflict = `warning: .*web/pg belongs to both Kustomization flux-system/a ` +
		`and Kustomization flux-system/b.*\[OwnerConflict\]`
	copiedToB := func(manifest string) Files {
		return TwoKustomizations{ManifestsA: manifest, ManifestsB: Added(manifest)}.Files()
	}
	annotatedClaim := func(annotation string) string {
		return Claim{Name: "pg", Namespace: "web", Annotations: annotation}.YAML()
	}

	RunCases(t, []Case{
		{
			Name:         "warns of a shared claim",
			Files:        copiedToB(pgClaim()),
			WantFindings: []string{"warning OwnerConflict"},
			WantMatch:    conflict,
		},
		{
			Name: "warns of a shared claim in a cluster without a root Kustomization",
			Files: Files{
				"envs/prod/infra/a.yaml": pruningKustomization("a", "./a"),
				"envs/prod/apps/b.yaml":  pruningKustomization("b", "./b"),
				"a/all.yaml":             pgClaim(),
				"b/all.yaml":             ConfigMap{}.YAML() + Added(pgClaim()),
			},
			WantFindings: []string{"warning OwnerConflict"},
		},
		{
			Name:  "accepts a shared ConfigMap",
			Files: copiedToB(EmptyConfigMap("shared")),
		},
		{
			Name:  "accepts a shared Namespace",
			Files: copiedToB(Namespace("shop")),
		},
		{
			Name:  "accepts a claim that is never pruned",
			Files: copiedToB(annotatedClaim("kustomize.toolkit.fluxcd.io/prune: disabled")),
		},
		{
			Name:  "accepts a claim that is marked for merging",
			Files: copiedToB(annotatedClaim("kustomize.toolkit.fluxcd.io/ssa: merge")),
		},
		{
			Name: "accepts a second Kustomization that is suspended",
			Files: TwoKustomizations{
				ManifestsA: pgClaim(),
				SpecB:      "suspend: true",
				ManifestsB: Added(pgClaim()),
			}.Files(),
		},
		{
			Name: "accepts a second Kustomization for another cluster",
			Files: TwoKustomizations{
				ManifestsA: pgClaim(),
				SpecB:      "kubeConfig: {secretRef: {name: edge}}",
				ManifestsB: Added(pgClaim()),
			}.Files(),
			WantNoMatch: "OwnerConflict",
		},
	})
}
