package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkPossibleForcedLoss warns of data that a force setting may delete, although no immutable field is known to
// change. A force setting, such as spec.force of a Flux Kustomization, deletes an object whose update is refused
// and then creates it again.
func checkPossibleForcedLoss(ctx context.Context, comparison *compare.Comparison, change *compare.Change) []Finding {
	if change.After.ApplyRule().RecreatesRefused {
		if findings := checkForcedInvalidObject(comparison, change); len(findings) > 0 {
			return findings
		}
	}

	return checkForcedCustomResource(ctx, comparison, change)
}

// checkForcedInvalidObject warns that a force setting also deletes an object whose new manifest is invalid.
// The object then cannot be created again.
func checkForcedInvalidObject(comparison *compare.Comparison, change *compare.Change) []Finding {
	node := change.After
	invalidCodes := []finding.Code{finding.FieldInvalid, finding.RuleViolated, finding.ObjectInvalid}

	for _, found := range comparison.NewFindings(node.Entry) {
		isInvalid := found.Severity == finding.Error && slices.Contains(invalidCodes, found.Code)
		if !isInvalid || !isSubjectOf(node, found) {
			continue
		}

		fault := finding.Fault{Message: node.String() + " is invalid", Remedy: "correct its other error"}
		locateEdit := func() compare.Edit { return editInHead(found.Position) }
		certainty := compare.CertainUnless("the API server cannot even decode it")
		return reportForcedLosses(change, fault, certainty, locateEdit)
	}

	return nil
}

// checkForcedCustomResource warns when a custom resource with data gets another spec under a force setting.
// The files do not show which updates its operator refuses, so only a smaller volume of a database is an error.
func checkForcedCustomResource(ctx context.Context, comparison *compare.Comparison, change *compare.Change) []Finding {
	live := change.Before
	isBuiltIn := apiserver.IsBuiltIn(live.GroupVersionKind()) || live.Kind == deploy.KindCRD
	if isBuiltIn || !live.HoldsData() || !mayBeForced(change) {
		return nil
	}

	fields := specChanges(change)
	if len(fields) == 0 {
		return nil
	}

	const acceptsSpec = "its operator accepts the new spec"
	field, certainty := fields[0], compare.UnlikelyIf(acceptsSpec)
	shrinksVolume := func(field diff.Field) bool { return hazard.ShrinksDatabaseVolume(live.Unstructured, field) }
	if i := slices.IndexFunc(fields, shrinksVolume); i >= 0 {
		field, certainty = fields[i], compare.CertainUnless(acceptsSpec).Merge(certaintyOfDeletedData(live))
	}

	fix := finding.Fix{Do: "keep the force setting off"}
	if live.ApplyRule().RecreatesRefused {
		fix = fixWithSteps(purposeKeep, deployFirstStep("a commit that turns the force setting off"))
	}

	fault := dataLossFault(live, "its spec changes, and the force setting recreates it after a refused update")
	edit := comparison.CausingEdits(ctx, change, &field)[0]
	return []Finding{objectFinding(change.After, edit, fault.WithFix(fix), certainty)}
}

// mayBeForced reports whether an update may be sent with a force setting.
func mayBeForced(change *compare.Change) bool {
	if change.After.ApplyRule().RecreatesRefused {
		return true
	}

	// Even if the commit turns the setting off, the owner can apply the new files before it gets its own new spec.
	underOldSpec := change.Before.Owner.OldSpecStep().Find(change.Before)
	if underOldSpec == nil || underOldSpec.InOtherRevision == nil {
		return false
	}

	return underOldSpec.SpecChanged() && underOldSpec.InOtherRevision.ApplyRule().RecreatesRefused
}

// specChanges returns the changed fields of the spec that Argo CD's ignoreDifferences does not cover.
func specChanges(change *compare.Change) []diff.Field {
	isIgnored := compare.IgnoredDifferences(change.After)

	return slices.DeleteFunc(slices.Clone(change.Fields), func(field diff.Field) bool {
		return !diff.IsWithin(field.Name, "spec") || isIgnored(field)
	})
}

// reportForcedLosses turns the fault of a refused update into a DataLoss finding for each object with data that the
// force setting deletes. locateEdit is only called for a finding, because it may render a chart.
func reportForcedLosses(
	change *compare.Change,
	refusal finding.Fault,
	refusalCertainty compare.Certainty,
	locateEdit func() compare.Edit,
) []Finding {
	lostObjects := dataDeletedWith(change.Before)

	findings := make([]Finding, len(lostObjects))
	for i, lost := range lostObjects {
		subject := change.After
		name := "it"
		if lost != change.Before {
			subject = lost
			name = "it, and so " + lost.String()
		}

		fault := refusal
		fault.Code = finding.DataLoss
		fault.Message += "; the force setting then deletes " + name + " with " + hazard.DescribeData(lost.Unstructured)
		certainty := refusalCertainty.Merge(certaintyOfOperator(lost))
		findings[i] = objectFinding(subject, locateEdit(), fault, certainty)
	}

	return findings
}
