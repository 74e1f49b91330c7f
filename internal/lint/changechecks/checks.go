// Package changechecks predicts the effect of a change on a running cluster: which updates the API server refuses,
// which data is lost, and which other objects break.
//
// Its input is a compare.Comparison of two revisions of a repository. The base is the revision that the cluster runs,
// and the head is the new revision. The owner of an object is the resource that applies it, such as a Flux
// Kustomization, a HelmRelease or an Argo CD Application.
//
// Each check returns its own findings and edits no others. The rules in overlaps.go decide which findings replace
// others. To add a check, write a function of type check and list it in allChecks.
package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// check inspects a comparison for one kind of hazard. Its findings are about the change, so they always count as new.
type check func(context.Context, *compare.Comparison) []Finding

// allChecks returns the checks in the order in which they run.
// If two checks report the same problem, the finding of the earlier check is kept.
func allChecks() []check {
	return []check{
		checkWebhookUpdates,
		checkGitLabUpgrades,
		checkUncomparedParts,
		checkGuessedBuilds,
		checkChartBumps,
		checkHelmUpgrades,
		checkUpdates,
		checkRevisionStrategy,
		checkObjectTakeovers,
		checkNodePorts,
		checkRunningCRDs,
		checkUnservedKinds,
		checkForcedUpgrades,
		checkSyncRecreations,
		checkSyncRefusals,
		checkHelmRecreations,
		checkRemediations,
		checkReleaseTakeovers,
		checkDeletions,
		checkExternalResources,
		checkSelfUpdates,
		checkLostSources,
		checkRootBranches,
		checkStepRefusals,
		checkClusterSelectors,
		checkDefaultProject,
		checkRenamedStatefulSets,
		checkRenamedGitLabs,
		checkVolumeMounts,
		checkChangedDestinations,
		checkDestructiveFields,
		checkScaleDowns,
		checkOperatorVolumes,
		checkUnlistedManifests,
		checkReferences,
		checkLateAdditions,
		checkPatchTargets,
		checkPostRendererTargets,
		checkMovedCiphertexts,
		checkInstallHooks,
		checkFirstSyncs,
		checkUndeployedCharts,
		checkGuessedApplications,
	}
}
