package changechecks

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// referenceAddition is a change that makes an object refer to objects which it did not need before.
type referenceAddition struct {
	change  *compare.Change
	targets []object.ID
}

// checkNewReferences warns of new references to missing objects. A single revision leaves such a problem unproven,
// because the target may be created outside the repository. It is likely a mistake if the change replaces a working
// reference, or if an unused object has a similar name. Old references are left alone: the cluster runs with them.
func (s *serverChange) checkNewReferences(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, addition := range s.newReferences {
		referrer := addition.change.After
		for _, problem := range s.after.Check(referrer.Unstructured) {
			target := problem.Missing
			if !problem.Unproven || !slices.Contains(addition.targets, target) {
				continue
			}
			if cause, _ := s.changeRemovingTarget(referrer, s.regularNeeds, target); cause != nil {
				continue // The removal of the target is reported instead.
			}

			former, isRetargeted := s.findRetargeting(referrer, s.regularNeeds, target)
			hasSimilarObject := problem.Other != nil
			if !isRetargeted && !hasSimilarObject {
				continue
			}
			if s.wasNeededByRelease(referrer.Release, target) || isOperatorDefault(referrer.Release, target) {
				continue
			}

			if problem.RemedyText() == "" {
				problem.Remedy = retargetRemedy(former)
			}
			findings = append(findings, s.reportMissingTarget(ctx, comparison, addition.change, problem)...)
		}
	}

	return findings
}

// addedTargets returns the objects to which only the new state of a changed object refers.
func addedTargets(table *references.Table, change *compare.Change) []object.ID {
	if change.After == nil || !change.After.MayBeApplied() {
		return nil
	}

	var oldNeeds []references.Need
	if change.Before != nil {
		oldNeeds = table.Needs(change.Before.Unstructured, change.Before.ID.Namespace)
	}

	var targets []object.ID
	for _, need := range table.Needs(change.After.Unstructured, change.After.ID.Namespace) {
		if !refersTo(oldNeeds, need.ID) {
			targets = append(targets, need.ID)
		}
	}

	return targets
}

// wasNeededByRelease reports whether any object of a release, which may be nil, referred to a target in the base.
// For example, a Job with a hash of the values in its name looks new, although its references are old.
func (s *serverChange) wasNeededByRelease(release *compare.ReleaseNode, target object.ID) bool {
	if release == nil || release.InOtherRevision == nil {
		return false
	}

	return slices.ContainsFunc(release.InOtherRevision.Objects, func(old *compare.Node) bool {
		return old.MayBeApplied() && refersTo(s.regularNeeds(old), target)
	})
}

// isOperatorDefault reports whether a default value of our operator names a target.
// The documentation tells the administrator to create such an object. The release may be nil.
func isOperatorDefault(release *compare.ReleaseNode, target object.ID) bool {
	if release == nil {
		return false
	}

	return slices.ContainsFunc(release.Effective.Leaves(), func(leaf values.Leaf) bool {
		return leaf.Origin.Source == values.SourceOperatorDefault && leaf.Value == target.Name
	})
}

// checkServicePorts warns of a new or edited Service whose target port its pods do not declare.
// A pod may listen on a port without declaring it, so only the change suggests a mistake.
func (s *serverChange) checkServicePorts(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range s.addedServices {
		service := change.After
		for _, problem := range s.after.Check(service.Unstructured) {
			if problem.Unproven && problem.Missing.Name == "" && service.Release == nil {
				port := service.ValueAt(problem.Path...)
				findings = append(findings, reportWrittenValue(ctx, comparison, change, problem, port))
			}
		}
	}

	for _, change := range s.editsAndRemovals {
		service := change.After
		if service == nil || service.Kind != "Service" {
			continue
		}

		for _, problem := range s.newPortProblems(change) {
			port := service.ValueAt(problem.Path...)
			findings = append(findings, reportWrittenValue(ctx, comparison, change, problem, port))
		}
	}

	return findings
}

// newPortProblems returns the problems that the edit of a Service introduces, and that a single revision is not
// enough to report.
func (s *serverChange) newPortProblems(change *compare.Change) []crosscheck.Problem {
	service := change.After
	oldProblems := s.before.Check(change.Before.Unstructured)
	problems := s.after.Check(service.Unstructured)

	// Pods that keep serving one undeclared port evidently do not declare all their ports.
	podsOmitPorts := slices.ContainsFunc(oldProblems, func(old crosscheck.Problem) bool {
		return old.Unproven && hasSubject(problems, old.Subject)
	})

	var introduced []crosscheck.Problem
	for _, problem := range problems {
		isRenderedSidePort := problem.IsUnusedSidePort && service.Release != nil
		needsEvidence := problem.Unproven || isRenderedSidePort
		if !needsEvidence || problem.Missing.Name != "" || hasSubject(oldProblems, problem.Subject) {
			continue
		}
		if podsOmitPorts && problem.Unproven && !problem.IsUnusedSidePort {
			continue
		}

		podsChanged := s.changeByObject[problem.Other] != nil
		if podsChanged && haveSameValue(service, change.Before, problem.Path...) {
			continue // The edit of the pods is reported instead.
		}

		introduced = append(introduced, problem)
	}

	return introduced
}

func hasSubject(problems []crosscheck.Problem, subject string) bool {
	return slices.ContainsFunc(problems, func(problem crosscheck.Problem) bool { return problem.Subject == subject })
}

// reportWrittenValue returns the warning for a problem, at the line where the change writes the faulty value.
func reportWrittenValue(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	problem crosscheck.Problem,
	value any,
) Finding {
	node := change.After
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     problem.Code,
		Object:   finding.Object{Field: problem.Subject},
		Message:  fmt.Sprintf("%s of %s %s", problem.Path, node, problem.Rule),
		Remedy:   problem.Remedy,
		Fixes:    problem.Fixes,
	}
	edit := editWritingValue(ctx, comparison, change, diff.Field{Path: problem.Path, After: value})
	return objectFinding(node, edit, fault, compare.Certainty{}).coveringField(node, problem.Path)
}

// editWritingValue returns the line of a manifest, or the input of a release, that gives a field its new value.
func editWritingValue(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	field diff.Field,
) compare.Edit {
	if change.After.Release == nil {
		return editInHead(change.After.Entry.Document.PositionAt(field.Path))
	}

	for _, changed := range change.Fields {
		if reflect.DeepEqual(changed.After, field.After) {
			field = changed
			break
		}
	}

	return comparison.CausingEdits(ctx, change, &field)[0]
}
