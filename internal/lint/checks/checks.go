// Package checks has the checks that look at a whole cluster. Each is a function of a lint.Cluster
// in a file of its own, and a line in All. What a chart's schema, its templates and the built-in
// kinds say about one release is checked when it is rendered.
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

// All returns the checks in the order in which they run.
func All() []lint.Check {
	return []lint.Check{
		keysWithPurpose,
		valuesFromElsewhere,
		standInCharts,
		sharedKeys,
		misreadNumbers,
		gitLabSurroundings,
		manifests,
		renderedObjects,
		kindsWithoutCRD,
		literalVariables,
		releaseSize,
		versionSuffix,
		crdSize,
		unstableOutput,
		ownerConflicts,
		recreatedObjects,
		argocdchecks.SyncFailures,
		fluxchecks.UnnamedObjects,
		fluxchecks.SharedReleaseNames,
		fluxchecks.RenderedAndApplied,
		fluxchecks.SharedData,
		fluxchecks.UninstallRemediation,
		dependencies,
		fluxchecks.APIVersions,
		fluxchecks.Settings,
		fluxchecks.AppliedObjects,
		fluxchecks.Decryption,
		fluxchecks.Variables,
		fluxchecks.Sources,
		fluxchecks.RenamedNamespaces,
		fluxchecks.HealthCheckTargets,
		fluxchecks.SkippedCRDs,
		order,
		argocdchecks.ObjectsWithoutNamespace,
		argocdchecks.RepeatedObjects,
		argocdchecks.IgnoredOptions,
		argocdchecks.Links,
		objectsFit,
		projectLimits,
		admissionpolicy.NewChecker().Check,
		policyCoverage,
	}
}

// remembered returns the faults of a check that depends on one release and some further inputs, the
// first of which is its name. If a render fails, which may be a timeout, the result counts for this
// run only.
func remembered(
	ctx context.Context,
	c *lint.Cluster,
	r *lint.Release,
	inputs []any,
	check func() ([]finding.Fault, error),
) []finding.Fault {
	cache := c.Cache
	if r.Inputs == (memo.Digest{}) {
		cache = nil
	}
	return memo.Value(cache, memo.Sum(append(inputs, r.Inputs)...), func() ([]finding.Fault, bool) {
		faults, err := check()
		return faults, err == nil && ctx.Err() == nil
	})
}
