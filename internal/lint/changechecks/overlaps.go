package changechecks

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// overlapRule keeps a problem from being reported twice. It decides between an incoming finding, which a check of
// the change returns, and an existing finding, which the result already has.
type overlapRule struct {
	// incoming is the code of the incoming finding. If it is empty, any code matches.
	incoming finding.Code
	// existing is the code of the existing finding. If it is empty, both findings must have the same code.
	existing finding.Code
	// matches reports whether the two findings describe the same problem.
	matches func(findingPair) bool
	// keepsFingerprint gives the incoming finding the fingerprint of the finding that it replaces.
	// Code scanning then sees the same finding before and after the merge.
	keepsFingerprint bool
}

// findingPair is two findings that may describe the same problem.
type findingPair struct {
	incoming Finding
	existing lint.Finding
	// covered is the object or field, from incoming.Covers, for which the two are compared.
	covered objectField
}

// replacementRules lists the cases in which the incoming finding replaces the existing finding.
func replacementRules() []overlapRule {
	return []overlapRule{
		// The change triggers a problem of which the check of a single revision could only warn.
		{incoming: finding.DataLoss, matches: isAdvanceWarning},
		{incoming: finding.DataLoss, existing: finding.RecreatedOnSync, matches: isAdvanceWarning},
		{incoming: finding.RecreatedOnSync, matches: isAdvanceWarning},
		{incoming: finding.UpdateRefused, matches: isAdvanceWarning},

		// The change explains more about a Helm value.
		{incoming: finding.ValueDropped, existing: finding.UnknownValue, matches: isAboutEnclosingValue},
		{incoming: finding.SchemaViolation, matches: isAboutSameValue},
		{incoming: finding.ChartFault, matches: isAboutSameValue},

		// The change decides whether a finding about GitLab is an error.
		{matches: isSameProblemOfOtherSeverity},

		// A finding moves from a broken reference to the edit that breaks it.
		{matches: isAboutCoveredField, keepsFingerprint: true},
	}
}

// redundancyRules lists the cases in which the incoming finding is dropped, because an object needs only one reason.
func redundancyRules() []overlapRule {
	return []overlapRule{
		{incoming: finding.RecreatedOnSync, matches: isAboutCoveredObject},
		{incoming: finding.UpdateRefused, matches: isAboutCoveredObject},
		{incoming: finding.ReferenceMissing, matches: isAboutSameInstallOnlyObject},
		{incoming: finding.ChartDowngrade, existing: finding.VersionDowngrade, matches: isAboutChange},
	}
}

// hideReplacedFindings hides the existing findings that an incoming finding replaces.
// It returns the fingerprint that the incoming finding inherits through the first field that it covers, or "".
func hideReplacedFindings(incoming Finding) (fingerprint string) {
	for i, covered := range incoming.Covers {
		for _, entry := range covered.candidateEntries(incoming) {
			isReplaced := make([]bool, len(entry.Findings))
			for j, existing := range entry.Findings {
				pair := findingPair{incoming: incoming, existing: existing, covered: covered}
				rule, found := pair.findRule(replacementRules())
				isReplaced[j] = found
				if rule.keepsFingerprint && i == 0 && fingerprint == "" {
					fingerprint = existing.Fingerprint
				}
			}

			entry.Hide(lint.Replaced, func(j int, _ lint.Finding) bool { return isReplaced[j] })
		}
	}

	return fingerprint
}

// isRedundant reports whether the entry of an incoming finding already reports the same problem.
func isRedundant(incoming Finding) bool {
	if len(incoming.Covers) == 0 {
		return false
	}

	return slices.ContainsFunc(incoming.Entry.Findings, func(existing lint.Finding) bool {
		pair := findingPair{incoming: incoming, existing: existing, covered: incoming.Covers[0]}
		_, found := pair.findRule(redundancyRules())
		return found
	})
}

// findRule returns the first rule that applies to the two findings.
func (p findingPair) findRule(rules []overlapRule) (overlapRule, bool) {
	for _, rule := range rules {
		if rule.incoming != "" && rule.incoming != p.incoming.Code {
			continue
		}

		existingCode := cmp.Or(rule.existing, p.incoming.Code)
		if p.existing.Code == existingCode && rule.matches(p) {
			return rule, true
		}
	}

	return overlapRule{}, false
}

// isAdvanceWarning reports whether the existing finding warns of the covered object without knowing the change.
func isAdvanceWarning(pair findingPair) bool {
	return pair.existing.Severity == finding.Warning && !isAboutChange(pair) && isAboutCoveredObject(pair)
}

// isAboutChange reports whether the existing finding is about the change, and not about a single revision.
func isAboutChange(pair findingPair) bool {
	return pair.existing.Transition
}

func isSameProblemOfOtherSeverity(pair findingPair) bool {
	return pair.incoming.correctsSeverityOf(pair.existing)
}

// correctsSeverityOf reports whether the finding repeats one about the new revision with the severity that the change
// gives it. A lost certificate becomes an error, and a preventive error that only a new chart causes becomes a warning.
func (f Finding) correctsSeverityOf(existing lint.Finding) bool {
	dependsOnChange := f.Preventive || f.Code == finding.NotProvided
	return dependsOnChange && f.Code == existing.Code && f.Value == existing.Value && f.Severity != existing.Severity
}

func isAboutCoveredObject(pair findingPair) bool {
	return pair.covered.path == nil && isSubjectOf(pair.covered.node, pair.existing)
}

func isAboutCoveredField(pair findingPair) bool {
	return pair.covered.path != nil && pair.covered.isReportedBy(pair.existing)
}

func isAboutSameInstallOnlyObject(pair findingPair) bool {
	subject := pair.incoming.Subject
	isInstallOnly := subject != nil && subject.Stage == compare.InstallOnly
	return isInstallOnly && isAboutChange(pair) && isSubjectOf(subject, pair.existing)
}

func isAboutSameValue(pair findingPair) bool {
	return pair.incoming.Field == pair.existing.OriginalFault().Field
}

// isAboutEnclosingValue reports whether the existing finding is about the same value or about a map around it.
func isAboutEnclosingValue(pair findingPair) bool {
	incomingPath := cmp.Or(pair.incoming.Source.Path, pair.incoming.Field)
	existingPath := cmp.Or(pair.existing.Source.Path, pair.existing.Field)
	return diff.IsWithin(incomingPath, existingPath)
}

// candidateEntries returns the entries that may have findings about the field.
// The incoming finding only matters if the field stands for a whole object.
func (f objectField) candidateEntries(incoming Finding) []*lint.Entry {
	switch {
	case f.path != nil:
		return append(slices.Clip(f.node.OwnEntries), f.node.Entry)
	case incoming.Subject != nil:
		return []*lint.Entry{f.node.Entry}
	default:
		return []*lint.Entry{incoming.Entry}
	}
}

// isReportedBy reports whether a finding of a single revision is about the field or its parent.
// The parent counts because a field such as secretRef.name is only a part of a reference.
func (f objectField) isReportedBy(existing lint.Finding) bool {
	if existing.Transition || existing.Unchecked != "" {
		return false
	}

	fault := existing.OriginalFault()
	reportedField := fault.Field
	if f.node.Release != nil && fault.Object.Name != "" {
		// The entry of a release holds the findings of all objects that it renders.
		if fault.Object.Kind != f.node.GetKind() || fault.Object.Name != f.node.GetName() {
			return false
		}
		reportedField = fault.Object.Field
	}

	parent := f.path[:max(0, len(f.path)-1)]
	return reportedField == f.path.String() || reportedField == parent.String()
}

// isSubjectOf reports whether a finding in the entry of an object is about that object.
func isSubjectOf(node *compare.Node, found lint.Finding) bool {
	if found.Object.Kind == "" {
		// A finding that names no object is about the manifest of its entry.
		return node.Release == nil
	}

	return found.Object.Kind == node.GetKind() && found.Object.Name == node.GetName()
}
