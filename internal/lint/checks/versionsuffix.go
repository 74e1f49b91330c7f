package checks

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// versionSuffix reports what breaks once Flux appends the digest or the commit to the version of the chart.
func versionSuffix(ctx context.Context, c *lint.Cluster) error {
	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		spec := e.Installer().Object["spec"]
		byCommit := e.VersionHasRevision()
		byDigest := values.StringAt(spec, "chartRef", "kind") == "OCIRepository" ||
			values.StringAt(spec, "chart", "kind") == "OCIRepository"
		// With valuesFiles the chart has a suffix already.
		if e.Release.Applier == chartcheck.Flux && (byCommit || byDigest) &&
			len(e.Release.GitOps.Chart.ValuesFiles) == 0 {
			e.AddRendered(
				remembered(ctx, c, e.Release, []any{"version suffix", byCommit}, func() ([]finding.Fault, error) {
					return brokenBySuffix(ctx, e.Release, byCommit)
				})...)
		}
	})
}

func brokenBySuffix(ctx context.Context, r *lint.Release, byCommit bool) ([]finding.Fault, error) {
	suffixed := withSuffix(r.Check.Chart)
	if suffixed == nil {
		return nil, nil
	}

	rendered, err := r.Rerender(ctx, suffixed, r.Check.Effective)
	if err != nil {
		return nil, err
	}

	for _, u := range r.Check.Applied(*rendered) {
		target := r.Check.ObjectTarget()
		for _, p := range slices.Concat(objectcheck.Check(ctx, u, target), objectcheck.CheckKubeletRules(u, target)) {
			if !strings.Contains(values.StringAt(u.Object, p.Path...), lint.VersionSuffix[:2]) {
				continue
			}
			p.Note = "with reconcileStrategy Revision, Flux appends +commit to the chart version"
			if !byCommit {
				p = p.Warn(
					"Flux appends +digest to the version of an OCIRepository's chart, unless DisableChartDigestTracking is on",
				)
			}
			f := r.Check.FaultOf(u, p, *rendered).WithoutFixes()
			f.Field, f.Remedy = r.Check.Fields.Chart, gitops.VersionSuffixRemedy(p.Path.String())
			return []finding.Fault{f}, nil
		}
	}

	return nil, nil
}

// withSuffix returns the chart with Flux's version, or nil if every use of the version replaces the plus sign.
func withSuffix(c *chart.Chart) *chart.Chart {
	if !slices.ContainsFunc(c.AllFiles(), func(f chart.File) bool {
		return !strings.HasSuffix(f.Name, "NOTES.txt") &&
			slices.ContainsFunc(bytes.Split(f.Data, []byte("\n")), func(line []byte) bool {
				return lint.MayReadVersion(line) && !bytes.Contains(line, []byte(`replace "+"`))
			})
	}) {
		return nil
	}
	return lint.WithVersionSuffix(c)
}
