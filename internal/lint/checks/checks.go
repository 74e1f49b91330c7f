// Package checks contains the checks that need to see a whole cluster, such as whether two releases render the same
// object. A chart's schema, templates and built-in kinds are checked earlier, when its release is rendered.
//
// To add a check, write a lint.Check in a file of its own and list it in All.
package checks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/admissionpolicy"
	"github.com/portcullis-operator/portcullis/internal/lint/argocdchecks"
	"github.com/portcullis-operator/portcullis/internal/lint/fluxchecks"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// All returns the checks in the order in which they run. The order matters, because some checks read or hide the
// findings of earlier checks.
func All() []lint.Check {
	return []lint.Check{
		hideKeysWithOtherPurpose,
		hideProvidedValueSources,
		noteStandInCharts,
		hideSharedKeys,
		checkMisreadNumbers,
		checkGitLabReleases,
		checkManifests,
		checkRenderedObjects,
		recordKindsWithoutCRD,
		checkUnsubstitutedVariables,
		checkEmptyCharts,
		checkReleaseSize,
		checkVersionSuffix,
		checkCRDSize,
		checkUnstableOutput,
		checkOwnerConflicts,
		checkRecreatedObjects,
		argocdchecks.SyncFailures,
		fluxchecks.UnnamedObjects,
		fluxchecks.SharedReleaseNames,
		fluxchecks.RenderedAndApplied,
		fluxchecks.SharedData,
		fluxchecks.UninstallRemediation,
		checkDependencies,
		fluxchecks.APIVersions,
		fluxchecks.Settings,
		fluxchecks.AppliedObjects,
		fluxchecks.Decryption,
		fluxchecks.Variables,
		fluxchecks.Sources,
		fluxchecks.RenamedNamespaces,
		fluxchecks.HealthCheckTargets,
		fluxchecks.SkippedCRDs,
		checkApplyOrder,
		argocdchecks.ObjectsWithoutNamespace,
		argocdchecks.RepeatedObjects,
		argocdchecks.IgnoredOptions,
		argocdchecks.Links,
		checkReferences,
		checkAppProjects,
		admissionpolicy.NewChecker().Check,
		notePolicyCoverage,
	}
}

// cachedFaults runs an expensive check of one release, or returns its cached result. The cache key must start with
// the name of the check, followed by every input that is not part of the release.
func cachedFaults(
	ctx context.Context,
	cluster *lint.Cluster,
	release *lint.Release,
	cacheKey []any,
	check func() ([]finding.Fault, error),
) []finding.Fault {
	digest := memo.Sum(append(cacheKey, release.Inputs)...)

	return memo.Value(cacheForRelease(cluster, release), digest, func() ([]finding.Fault, bool) {
		faults, err := check()

		// A failed render may be only a timeout, so such a result is used but not cached.
		repeatable := err == nil && ctx.Err() == nil
		return faults, repeatable
	})
}

// cacheForRelease returns the cache for results that are keyed by the inputs of a release.
// If those inputs are unknown it returns nil, which disables caching.
func cacheForRelease(cluster *lint.Cluster, release *lint.Release) *memo.Cache {
	if release.Inputs == (memo.Digest{}) {
		return nil
	}
	return cluster.Cache
}
