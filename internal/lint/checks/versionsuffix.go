package checks

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkVersionSuffix reports charts that break when Flux appends a commit or a digest to their version, as in
// 1.2.3+0123456789ab. For example, a template may copy .Chart.Version into a label, where "+" is not allowed.
func checkVersionSuffix(ctx context.Context, cluster *lint.Cluster) error {
	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		release := entry.Release
		if release.Applier != chartcheck.Flux {
			return
		}

		appendsCommit := entry.VersionHasRevision()
		appendsDigest := usesOCIRepository(entry.Installer())
		if !appendsCommit && !appendsDigest {
			return
		}
		if len(release.GitOps.Chart.ValuesFiles) > 0 {
			return // With valuesFiles, the chart was already rendered with a suffix.
		}

		cacheKey := []any{"version suffix", appendsCommit}
		faults := cachedFaults(ctx, cluster, release, cacheKey, func() ([]finding.Fault, error) {
			return versionSuffixFaults(ctx, release, appendsCommit)
		})
		entry.AddRendered(faults...)
	})
}

func usesOCIRepository(helmRelease *unstructured.Unstructured) bool {
	spec := helmRelease.Object["spec"]
	return values.StringAt(spec, "chartRef", "kind") == "OCIRepository" ||
		values.StringAt(spec, "chart", "kind") == "OCIRepository"
}

// versionSuffixFaults renders a release with a suffixed version, and returns a fault for the first field that breaks.
func versionSuffixFaults(ctx context.Context, release *lint.Release, appendsCommit bool) ([]finding.Fault, error) {
	if !mayPrintRawVersion(release.Check.Chart) {
		return nil, nil
	}

	suffixedChart := lint.WithVersionSuffix(release.Check.Chart)
	if suffixedChart == nil {
		return nil, nil
	}

	rendered, err := release.Rerender(ctx, suffixedChart, release.Check.Effective)
	if err != nil {
		return nil, err
	}

	for _, obj := range release.Check.AppliedObjects(*rendered) {
		problem, found := findProblemWithSuffix(ctx, obj, release.Check.ObjectTarget())
		if !found {
			continue
		}

		problem.Note = "with reconcileStrategy Revision, Flux appends +commit to the chart version"
		if !appendsCommit {
			problem = problem.Warn("Flux appends +digest to the version of an OCIRepository's chart, " +
				"unless DisableChartDigestTracking is on")
		}

		fault := release.Check.FaultOf(obj, problem, *rendered).WithoutFixes()
		fault.Field = release.Check.Fields.Chart
		fault.Remedy = gitops.VersionSuffixRemedy(problem.Path.String())
		return []finding.Fault{fault}, nil
	}

	return nil, nil
}

// findProblemWithSuffix validates an object, and returns the first problem of a field that contains the suffix.
func findProblemWithSuffix(
	ctx context.Context,
	obj *unstructured.Unstructured,
	target objectcheck.Target,
) (objectcheck.Problem, bool) {
	// A template may truncate the version, so look only for the start of the suffix.
	suffixStart := lint.VersionSuffix[:2]

	problems := slices.Concat(objectcheck.Check(ctx, obj, target), objectcheck.CheckKubeletRules(obj, target))
	for _, problem := range problems {
		if strings.Contains(values.StringAt(obj.Object, problem.Path...), suffixStart) {
			return problem, true
		}
	}

	return objectcheck.Problem{}, false
}

// mayPrintRawVersion reports whether a chart may read its version without replacing the plus sign.
// This saves a render for the many charts that only write {{ .Chart.Version | replace "+" "_" }}.
func mayPrintRawVersion(helmChart *chart.Chart) bool {
	for _, file := range helmChart.AllFiles() {
		if strings.HasSuffix(file.Name, "NOTES.txt") {
			continue
		}

		for line := range bytes.SplitSeq(file.Data, []byte("\n")) {
			if lint.MayReadVersion(line) && !bytes.Contains(line, []byte(`replace "+"`)) {
				return true
			}
		}
	}

	return false
}
