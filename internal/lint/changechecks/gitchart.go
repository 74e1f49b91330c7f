package changechecks

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// undeployedCharts names the charts in Git that change without a new version.
func undeployedCharts(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, u := range c.Undeployed() {
		if !u.Differs(ctx) {
			continue
		}

		folder := u.Written.GitOps.Chart.Path
		version := u.Written.Entry.Locate(finding.Fault{Source: values.Source{
			Name: path.Join(folder, "Chart.yaml"),
			Path: "version",
		}})
		out = append(out, findingAtEdit(u.Deployed.Entry, compare.EditAt(version, false), finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ChartNotDeployed,
			Message: fmt.Sprintf(
				"the changes to chart %s are not deployed: Flux packages it again only when its version changes",
				folder,
			),
			Remedy: "raise the version in Chart.yaml",
			Fixes:  []finding.Fix{{Do: "set reconcileStrategy: Revision"}},
		}))
	}

	return out
}

// addPending says what those charts will do when they are deployed. The commit that raises their
// version cannot tell: its base has their content already.
func addPending(c *compare.Comparison) {
	for _, u := range c.Undeployed() {
		e := u.Deployed.Entry
		for _, pending := range u.Entries {
			known := e.Findings
			for _, f := range pending.Findings {
				if slices.ContainsFunc(known, func(k lint.Finding) bool { return sameWithEitherChart(k, f) }) {
					continue
				}
				if f.Transition {
					why := finding.Because("once the chart is deployed")
					f.Message = why.Reason + ", " + f.Message
					f.Fault = f.Lower(why)
				}
				e.Findings = append(e.Findings, f)
				e.State = lint.Checked
			}
		}
	}
}

func sameWithEitherChart(a, b lint.Finding) bool {
	sameHarm := a.Code == b.Code && a.Object == b.Object && b.Object.Name != ""
	return sameHarm || a.Fingerprint == b.Fingerprint
}

// addPackagedLosses reports the data that only the chart in the base keeps, if Flux still runs an
// earlier package of that chart. Other findings are not taken from that package: Flux packages the
// chart again whenever it loses its artifacts.
func addPackagedLosses(ctx context.Context, c *compare.Comparison, history compare.ChartHistory) error {
	packaged, err := c.WithPackagedCharts(ctx, history)
	if err != nil || packaged.Comparison == nil {
		return err
	}

	for _, f := range deletions(ctx, packaged.Comparison) {
		if f.Code != finding.DataLoss || f.Subject == nil || f.Subject.Deletion() == nil {
			continue
		}

		r, commit := packaged.CommitOf(f.Subject.Deletion().Trigger)
		if r == nil {
			r, commit = packaged.CommitOf(f.Subject)
		}

		written := c.Base.NodesByID[f.Subject.ID]
		i := slices.IndexFunc(written, f.Subject.SharesAPIServer)
		if r == nil || i < 0 || written[i].Deletion() != nil {
			continue
		}

		folder, _ := r.ChartFolder()
		written[i].KeptOnlyInGit = true
		f.Subject, f.Entry = written[i], entryFor(written[i])

		const note = "the cluster has chart %s as of commit %s, because the later edits kept its version"
		raiseVersion := finding.Fix{When: toKeep, Do: "first raise the version in Chart.yaml in a commit of its own"}
		f.Fault = f.WithNote(fmt.Sprintf(note, folder, commit))
		f.Fault = f.WithoutFixes().WithFix(raiseVersion, acceptLossFix(f.Subject, *f.At))

		removeReplaced(f.covering(f.Subject))
		addFinding(c, f)
	}

	return nil
}
