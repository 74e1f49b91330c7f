package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/fluxchecks"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// extraReference is a reference that package crosscheck does not check, such as spec.dependsOn of a Flux resource.
// A change still shows that it is broken, if its target is in the base revision and missing from the new revision.
type extraReference struct {
	references.Need
	// code is the code of the finding for a missing target.
	code finding.Code
	// isFatal says that the referring object certainly fails without the target.
	isFatal bool
}

// findLostExtraTargets returns the extra references of an object whose targets the change removes.
func (s *serverChange) findLostExtraTargets(referrer *compare.Node) []brokenReference {
	var broken []brokenReference
	for _, reference := range s.extraReferences(referrer) {
		cause, isRenamed := s.changeRemovingTarget(referrer, s.extraNeeds, reference.ID)
		if cause == nil {
			continue
		}

		broken = append(broken, brokenReference{
			Problem:   reference.missingTargetProblem(),
			referrer:  referrer,
			cause:     cause,
			isFatal:   reference.isFatal,
			isRenamed: isRenamed,
		})
	}

	return broken
}

// checkRetargetedReferences reports the extra references that resolved in the base, and that the change points at a
// missing object.
func (s *serverChange) checkRetargetedReferences(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range s.editsAndRemovals {
		referrer := change.After
		if referrer == nil || !referrer.MayBeApplied() {
			continue
		}

		for _, reference := range s.extraReferences(referrer) {
			former, isRetargeted := s.findRetargeting(referrer, s.extraNeeds, reference.ID)
			if !isRetargeted || hasNewFinding(comparison, objectField{node: referrer, path: reference.Path}) {
				continue
			}
			if unknownAdditionCondition(comparison, referrer) != "" {
				continue // A part that was not built or rendered may add the new target.
			}
			if cause, _ := s.changeRemovingTarget(referrer, s.extraNeeds, reference.ID); cause != nil {
				continue // The removal of the target is reported instead.
			}

			problem := reference.missingTargetProblem()
			problem.Rule = fmt.Sprintf("names %s, which is not defined, so %s", reference.ID, reference.Effect)
			problem.Remedy = retargetRemedy(former)
			findings = append(findings, s.reportMissingTarget(ctx, comparison, change, problem)...)
		}
	}

	return findings
}

// hasNewFinding reports whether the check of the new revision already reports a field, or says that its object was
// not fully checked.
func hasNewFinding(comparison *compare.Comparison, field objectField) bool {
	for _, entry := range field.candidateEntries(Finding{}) {
		for _, found := range comparison.NewFindings(entry) {
			if found.Unchecked != "" || field.isReportedBy(found) {
				return true
			}
		}
	}

	return false
}

// extraReferences returns the references of an object to targets that often come from outside the repository.
// For a Kustomization or a HelmRelease, it adds the sources, values, health checks and dependencies.
func (s *serverChange) extraReferences(node *compare.Node) []extraReference {
	var extra []extraReference
	for _, need := range s.table.WeakNeeds(node.Unstructured, node.ID.Namespace) {
		extra = append(extra, extraReference{Need: need, code: finding.ReferenceMissing})
	}

	if node.Kind != flux.KindKustomization && node.Kind != flux.KindHelmRelease {
		return extra
	}

	owner := &lint.Owner{
		Object:    lint.Object{Unstructured: node.Unstructured},
		Kind:      node.Kind,
		Namespace: node.ID.Namespace,
		Name:      node.ID.Name,
	}
	isActive := !node.IsTrueAt("spec", "suspend")

	for _, need := range fluxchecks.Inputs(owner) {
		// A Secret or a source that leaves the repository is often created elsewhere from then on.
		isFatal := isActive && need.Kind == "ConfigMap"
		extra = append(extra, extraReference{Need: need, code: finding.ReferenceMissing, isFatal: isFatal})
	}
	for _, need := range fluxchecks.HealthChecks(owner) {
		extra = append(extra, extraReference{Need: need, code: finding.DependencyMissing})
	}
	for _, need := range dependsOnNeeds(node) {
		extra = append(extra, extraReference{Need: need, code: finding.DependencyMissing, isFatal: isActive})
	}

	return extra
}

// dependsOnNeeds returns the references in spec.dependsOn of a Flux resource.
func dependsOnNeeds(resource *compare.Node) []references.Need {
	dependencies := values.MapsAt(resource.Object, "spec", "dependsOn")

	needs := make([]references.Need, len(dependencies))
	for i, dependency := range dependencies {
		// A dependency has the kind of the resource, and by default its namespace.
		id := references.IDOf(resource.Unstructured, "")
		id.Namespace = cmp.Or(values.StringAt(dependency, "namespace"), id.Namespace)
		id.Name = values.StringAt(dependency, "name")

		needs[i] = references.Need{
			ID:     id,
			Path:   values.Path{"spec", "dependsOn", strconv.Itoa(i), "name"},
			Effect: references.NotReady,
		}
	}

	return needs
}

// extraNeeds is the needLister for extra references.
func (s *serverChange) extraNeeds(node *compare.Node) []references.Need {
	extra := s.extraReferences(node)

	needs := make([]references.Need, len(extra))
	for i, reference := range extra {
		needs[i] = reference.Need
	}

	return needs
}

func (r extraReference) missingTargetProblem() crosscheck.Problem {
	return crosscheck.Problem{
		Code:    r.code,
		Path:    r.Path,
		Rule:    fmt.Sprintf("names %s, so %s", r.ID, r.Effect),
		Subject: r.String(),
		Missing: r.ID,
	}
}
