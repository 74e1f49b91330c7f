// Package changechecks judges the change between two revisions: which updates the API server
// refuses, what data is lost, and what the change breaks in other objects. Each check returns
// findings and edits none; merge.go decides which of them replace others.
package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// check returns the findings of a comparison. They are new by their nature.
type check func(context.Context, *compare.Comparison) []Finding

// allChecks returns the checks. Of two findings that say the same, that of the earlier check stays.
func allChecks() []check {
	return []check{
		refusedAdmissions,
		gitLabUpgrades,
		uncompared,
		chartBumps,
		upgradeFaults,
		updates,
		commitsInVersions,
		refusedTakeovers,
		takenNodePorts,
		runningCRDs,
		unservedObjects,
		forcedUpgrades,
		syncRecreations,
		syncRefusals,
		upgradeRecreations,
		remediations,
		takeovers,
		deletions,
		resourceChanges,
		selfUpdates,
		lostSources,
		leftBranches,
		stepRefusals,
		narrowedSelectors,
		droppedPermissions,
		emptyVolumes,
		renamedGitLabs,
		volumeUse,
		movedOwners,
		droppedData,
		scaledAway,
		abandonedVolumes,
		unlistedManifests,
		brokenReferences,
		earlyNeeds,
		idlePatches,
		idlePostRenderers,
		movedCiphertexts,
		installHooks,
		undeployedCharts,
	}
}
