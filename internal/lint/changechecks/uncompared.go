package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

const (
	reviewByHand    = "review the change by hand and pass --allow-unchecked"
	compareDeployed = "pass the last revision that was deployed to --base"
)

// uncompared names the builds and releases whose objects the base does not show, so that a deletion would go unnoticed.
func uncompared(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, g := range c.Gaps() {
		f := finding.Fault{Severity: finding.Warning, Code: finding.NotCompared, Unchecked: "base not rendered"}
		f = f.WithNote(g.Problem.Statement())

		switch {
		case g.MayBeWithdrawn() && !g.PersistsInHead:
			f = f.WithNote("the cluster may still run that version").WithFix(withdrawnFix(c, g))
		case build.NeedsEdit(string(g.Problem.Unchecked)): // No edit reaches the base.
			f.Remedy = reviewByHand
		case g.Problem.Unchecked != "" && g.Problem.GapRemedy() != "":
			f.Remedy = g.Problem.GapRemedy()
		case g.PersistsInHead && g.Problem.Unchecked == "":
			f.Remedy = "correct that error first"
		default:
			f = f.Advise(compareDeployed).Advise(reviewByHand)
		}

		switch r := g.Release; {
		case g.Application != nil:
			out = append(out, unbuiltSource(g, f))
		case r == nil:
			f.Unchecked, f.Message = "base not built", notCompared(g, "build")
			out = append(out, findingAtEdit(g.Entry, compare.EditAt(g.Entry.Document.Problem.Position, !g.PersistsInHead), f))
		case r.InOtherRevision == nil:
			f.Message = "cannot tell which objects the removal of this release deletes"
			out = append(out, findingAtEdit(r.Entry, r.Resource.WholeObjectEdit(), f))
		case !g.PersistsInHead || !slices.ContainsFunc(c.NewFindings(r.InOtherRevision.Entry), compare.StopsRender):
			f.Message = notCompared(g, "render")
			out = append(out, Finding{Fault: f, Entry: r.InOtherRevision.Entry})
		}
	}

	for _, application := range c.BehindPlaceholders {
		out = append(out, behindPlaceholder(application))
	}

	return out
}

// withdrawnFix names an ignore, because --allow-unchecked in a pipeline would apply to every merge request.
func withdrawnFix(c *compare.Comparison, g compare.Gap) finding.Fix {
	var ignore finding.Step
	switch {
	case g.Release != nil:
		ignore = addIgnoreStep(finding.NotCompared, "resource", g.Release.Resource.String())
	case g.Application != nil:
		ignore = addIgnoreStep(finding.NotCompared, "resource", g.Application.String())
	default:
		file, _ := c.Base.Snapshot.Inside(g.Entry.Document.File)
		ignore = addIgnoreStep(finding.NotCompared, "file", file)
	}

	return finding.Fix{Steps: []finding.Step{
		{Do: "review the change by hand"},
		ignore,
		{Do: "remove the ignore after the merge"},
	}}
}

// behindPlaceholder returns the finding for an Application of the base that a placeholder may stand
// for in the new revision.
func behindPlaceholder(application *compare.Node) Finding {
	set := application.Owner.InOtherRevision
	f := finding.Fault{
		Severity:  finding.Warning,
		Code:      finding.NotCompared,
		Unchecked: gitops.CauseGenerator,
		Remedy:    reviewByHand,
		Message:   "the change is not compared, because only Argo CD knows how it affects Application " + application.ID.Name,
	}
	if set.Expansion().UnknownClusters() > 0 {
		f.Remedy = gitops.RemedyListClusters
	}
	return Finding{Fault: f, Entry: set.OwnEntry()}
}

// unbuiltSource completes the fault for a source of Argo CD.
func unbuiltSource(g compare.Gap, f finding.Fault) Finding {
	f.Unchecked = "base not built"
	canBeFetched := g.Problem.Unchecked == remote.Cause
	if !canBeFetched && !g.MayBeWithdrawn() {
		f = f.WithoutFixes().Advise(reviewByHand)
	}
	if next := g.Application.InOtherRevision; next != nil {
		if canBeFetched { // The old source may never have existed.
			f = f.Advise(reviewByHand)
		}
		f.Message = notCompared(g, "build")
		return Finding{Fault: f, Entry: next.OwnEntry()}
	}

	f.Message = "cannot tell which objects its removal deletes"
	return findingAtEdit(g.Entry, g.Application.WholeObjectEdit(), f)
}

func notCompared(g compare.Gap, verb string) string {
	if g.PersistsInHead {
		return "the change is not compared, because neither revision " + verb + "s"
	}
	return "the change is not compared, because the base revision does not " + verb
}

// reportHidden keeps a change from passing while a gap hides whether it deletes an object, and no
// other finding says so.
func reportHidden(c *compare.Comparison) {
	blocks := func(e *lint.Entry) bool { return slices.ContainsFunc(e.Findings, lint.Finding.IsBlocking) }
	if slices.ContainsFunc(c.Result.Entries, blocks) {
		return
	}

	reported := map[*compare.Node]bool{}
	for _, n := range c.NodesHiddenByGaps() {
		if !n.Side.IsBase || n.Owner == nil || reported[n.Owner] || !n.MayBeApplied() {
			continue
		}
		reported[n.Owner] = true
		addFinding(c, findingAtEdit(n.Entry, n.WholeObjectEdit(), finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.NotCompared,
			Unchecked: finding.PartNotBuilt,
			Remedy:    reviewByHand,
			Message: fmt.Sprintf(
				"cannot tell whether the change deletes %s, because a part of %s is not built or rendered",
				n,
				n.Owner,
			),
		}))
	}
}
