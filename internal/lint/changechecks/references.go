package changechecks

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// brokenReference is a reference of one object that stops working because another object is changed or removed.
// For example, a Helm value renames a Service to which an unchanged object still refers.
type brokenReference struct {
	crosscheck.Problem
	// referrer is the object of the new revision that has the reference.
	referrer *compare.Node
	// cause is the change of the target.
	cause *compare.Change
	// isFatal says that the referrer certainly fails once the target is deleted.
	isFatal bool
	// isRenamed says that the reference itself gets another name, so it breaks even if the old target stays.
	isRenamed bool
}

// checkReferences reports the references between objects that the change breaks. A finding is reported at the edit
// that causes it, which may be far from the reference. References that break in the same way share a finding.
func checkReferences(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	var broken []brokenReference
	for _, server := range groupChangesByServer(ctx, comparison) {
		// These checks are about edits of the referring object.
		findings = append(findings, server.checkNewReferences(ctx, comparison)...)
		findings = append(findings, server.checkRetargetedReferences(ctx, comparison)...)
		findings = append(findings, server.checkServicePorts(ctx, comparison)...)
		findings = append(findings, server.checkBlockedRollouts(ctx, comparison)...)

		for _, reference := range server.findBrokenReferences(comparison) {
			switch {
			case reference.isReportedByRelease(comparison):
				continue
			case reference.isTargetKept():
				// A finding without a message hides the warning that the check of the new revision has given.
				silent := Finding{Code: reference.Code, Entry: reference.referrer.Entry}
				findings = append(findings, silent.coveringField(reference.referrer, reference.Path))
			default:
				broken = append(broken, reference)
			}
		}
	}

	for _, group := range groupByCause(broken) {
		findings = append(findings, reportBrokenReferences(ctx, comparison, group))
	}

	return findings
}

// groupByCause groups the references that one change breaks in the same way, and keeps their order.
func groupByCause(broken []brokenReference) [][]brokenReference {
	type groupKey struct {
		cause   *compare.Change
		code    finding.Code
		subject string
	}

	var groups [][]brokenReference
	indexes := map[groupKey]int{}
	for _, reference := range broken {
		key := groupKey{cause: reference.cause, code: reference.Code, subject: reference.Subject}
		if i, seen := indexes[key]; seen {
			groups[i] = append(groups[i], reference)
			continue
		}

		indexes[key] = len(groups)
		groups = append(groups, []brokenReference{reference})
	}

	return groups
}

// findBrokenReferences returns the references on one API server that break because of a change of their target.
func (s *serverChange) findBrokenReferences(comparison *compare.Comparison) []brokenReference {
	var broken []brokenReference //nolint:prealloc // Most changes break no reference.
	for _, referrer := range s.headNodes {
		broken = append(broken, s.findNewProblems(referrer)...)
		broken = append(broken, s.findLostExtraTargets(referrer)...)
		broken = append(broken, s.findLostCRD(comparison, referrer)...)
		broken = append(broken, s.findLostPods(referrer)...)
	}

	return broken
}

// findNewProblems returns the problems that package crosscheck finds in an object, and that the change of another
// object causes.
func (s *serverChange) findNewProblems(referrer *compare.Node) []brokenReference {
	var broken []brokenReference
	for _, problem := range s.after.Check(referrer.Unstructured) {
		reference := brokenReference{Problem: problem, referrer: referrer}
		if problem.Missing.Name != "" {
			reference.cause, reference.isRenamed = s.changeRemovingTarget(referrer, s.regularNeeds, problem.Missing)
		} else {
			reference.cause = s.changeCausingMismatch(referrer, problem)
		}

		if reference.cause == nil || reference.cause.After == referrer {
			continue
		}
		if problem.Code == finding.SelectorUnmatched && len(s.findLostPods(referrer)) > 0 {
			continue // The lost pods are reported instead.
		}

		broken = append(broken, reference)
	}

	return broken
}

// changeCausingMismatch returns the change after which a target no longer fits a reference, such as a renamed key.
// It returns nil if the reference itself is new or edited, or if the base has the same problem.
func (s *serverChange) changeCausingMismatch(referrer *compare.Node, problem crosscheck.Problem) *compare.Change {
	cause := s.changeByObject[problem.Other]
	oldReferrer := referrer.InOtherRevision
	if cause == nil || oldReferrer == nil || !haveSameValue(referrer, oldReferrer, problem.Path...) {
		return nil
	}

	for _, old := range s.before.Check(oldReferrer.Unstructured) {
		if old.Code == problem.Code && old.Subject == problem.Subject {
			return nil
		}
	}

	return cause
}

// findLostCRD reports a custom resource whose CRD leaves the repository but stays in the running cluster.
// A CRD that is deleted is reported as a loss of data instead.
func (s *serverChange) findLostCRD(comparison *compare.Comparison, resource *compare.Node) []brokenReference {
	if !references.IsCustom(resource.ID.GroupKind) {
		return nil
	}

	crdID := references.CRDID(resource.ID.GroupKind)
	cause := s.changeRemoving(crdID)
	isRemoved := cause != nil && cause.After == nil
	if !isRemoved || cause.Before.Deletion() != nil || !cause.Before.IsKnownInBothRevisions() {
		return nil
	}

	const noEvidence references.Evidence = 0
	mayComeFromUnknownPart := unknownAdditionCondition(comparison, resource) != "" ||
		s.unchangedGaps.FindPossibleProvider(crdID, noEvidence) != nil ||
		hasChangedGap(comparison)
	if mayComeFromUnknownPart {
		return nil
	}

	problem := crosscheck.Problem{
		Code:    finding.ReferenceMissing,
		Path:    values.Path{"kind"},
		Subject: crdID.String(),
		Rule:    "then has no CRD, so it cannot be applied",
		Remedy:  "keep the CRD",
		Fixes:   []finding.Fix{{Do: "also remove its resources"}},
	}
	return []brokenReference{{Problem: problem, referrer: resource, cause: cause}}
}

// findLostPods reports a Service with an unchanged selector whose last pods are removed or get other labels.
func (s *serverChange) findLostPods(service *compare.Node) []brokenReference {
	if service.Kind != "Service" || service.InOtherRevision == nil || !s.namespaces[service.ID.Namespace] {
		return nil
	}

	selector := labels.Set(references.Labels(service.ValueAt("spec", "selector")))
	if len(selector) == 0 || !haveSameValue(service, service.InOtherRevision, "spec", "selector") {
		return nil
	}

	isSelected := func(workload *compare.Node) bool {
		if workload == nil || workload.ID.Namespace != service.ID.Namespace {
			return false
		}
		pod, hasPod := references.PodOf(workload.Unstructured)
		return hasPod && labels.SelectorFromValidatedSet(selector).Matches(labels.Set(pod.Labels))
	}

	i := slices.IndexFunc(s.editsAndRemovals, func(change *compare.Change) bool {
		return isSelected(change.Before) && !isSelected(change.After)
	})
	if i < 0 || slices.ContainsFunc(s.headNodes, isSelected) {
		return nil
	}

	problem := crosscheck.Problem{
		Code:    finding.SelectorUnmatched,
		Path:    values.Path{"spec", "selector"},
		Subject: "pods",
		Rule:    "selects no other pod, so the Service has no endpoints",
		Remedy:  "keep the labels of the pods",
		Fixes:   []finding.Fix{{Do: "change or remove the Service too"}},
	}
	return []brokenReference{{Problem: problem, referrer: service, cause: s.editsAndRemovals[i]}}
}

// isTargetKept reports whether a removed target seems to stay in the cluster on purpose, to be managed elsewhere.
// That is assumed for a claim that is not deleted, and for an object that is marked to be kept.
func (r brokenReference) isTargetKept() bool {
	target := r.cause.Before
	if r.cause.After != nil || r.isRenamed || target.Deletion() != nil {
		return false
	}

	anyTool := tools.ForOwner(nil)
	isMarkedToStay := !anyTool.Delete(target.DeployObject(), deploy.OwnerState{}).Prunes
	return target.Kind == kindClaim || isMarkedToStay
}

// isReportedByRelease reports whether one release renders both objects, and already has a finding for the reference.
func (r brokenReference) isReportedByRelease(comparison *compare.Comparison) bool {
	oldRelease := r.cause.Before.Release
	if oldRelease == nil || r.referrer.Release == nil || oldRelease.InOtherRevision != r.referrer.Release {
		return false
	}

	field := objectField{node: r.referrer, path: r.Path}
	return slices.ContainsFunc(comparison.NewFindings(r.referrer.Entry), func(found lint.Finding) bool {
		return found.Code == r.Code && field.isReportedBy(found)
	})
}
