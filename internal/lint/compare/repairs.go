package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IsRepaired reports whether the change fixes a build or release that certainly fails in the base revision.
//
// A comparison normally assumes that the cluster runs the base. But no controller gets past such a failure, so the
// cluster still has the objects of an earlier commit.
func (g Gap) IsRepaired() bool {
	failsInBase := g.Problem.Code != "" && g.Problem.Severity == finding.Error

	return failsInBase && !g.PersistsInHead && !g.MayBeWithdrawn()
}

// MayBeWithdrawn reports whether the base names a chart version or Git revision that its server does not have.
// The cluster may have installed that version before it was deleted from the server.
func (g Gap) MayBeWithdrawn() bool {
	if g.Release == nil {
		return g.Problem.NotServed
	}

	return slices.ContainsFunc(g.Entry.Findings, func(f lint.Finding) bool {
		lacksGitLabVersion := f.Code == finding.VersionUnavailable && f.Severity == finding.Error
		return f.NotServed || lacksGitLabVersion
	})
}

// InRepairedBuild reports whether a base manifest belongs to a build that fails in the base, and works in the head.
func (c *Comparison) InRepairedBuild(n *Node) bool {
	if n.Release != nil || n.Owner == nil {
		return false
	}

	return slices.ContainsFunc(c.Gaps(), func(gap Gap) bool {
		return gap.IsRepaired() && gap.Release == nil && slices.Contains(gap.owners, n.Owner)
	})
}

// RepairsValues reports whether the change only corrects a source of values, such as a misspelled ConfigMap in
// spec.valuesFrom. The wrong name has probably kept the controller from installing the base.
func (u *Upgrade) RepairsValues() bool {
	before := u.Before.Resource
	after := u.After.Resource

	oldRefs := values.MapsAt(before.Object, "spec", "valuesFrom")
	newRefs := values.MapsAt(after.Object, "spec", "valuesFrom")
	if len(oldRefs) != len(newRefs) || u.ChartChanged() || !haveSameSpecField(before, after, "values") {
		return false
	}

	findsMoreSources := len(u.After.Missing) < len(u.Before.Missing)
	isMisnamedSource := func(f lint.Finding) bool {
		return f.Code == finding.ReferenceMissing && !isAboutRenderedObject(f)
	}

	return findsMoreSources && slices.ContainsFunc(u.Before.Entry.Findings, isMisnamedSource)
}

// releaseAsApplied returns the release of an entry as its controller sees it. A controller that cannot read a source of
// values renders nothing, whereas the check goes on with the other values. In that case the result has no render.
// Nor has it if the change edits a locked values file.
func (s *Side) releaseAsApplied(entry *lint.Entry) *lint.Release {
	release := entry.Release
	if release.GitOps == nil || release.Rendered == nil {
		return release
	}
	if !hasUnreadableValues(entry) && !s.lacksEditedValues(entry) {
		return release
	}

	unrendered := *release
	unrendered.Rendered = nil

	return &unrendered
}

// hasUnreadableValues reports whether a release has an error about a missing or invalid source of values.
func hasUnreadableValues(entry *lint.Entry) bool {
	return slices.ContainsFunc(entry.Findings, func(f lint.Finding) bool {
		if f.Severity != finding.Error || isAboutRenderedObject(f) {
			return false
		}

		isMissing := f.Code == finding.ReferenceMissing && len(entry.Release.Missing) > 0

		return isMissing || f.Code == finding.ValuesReferenceInvalid
	})
}

func isAboutRenderedObject(f lint.Finding) bool { return f.Object != finding.Object{} }
