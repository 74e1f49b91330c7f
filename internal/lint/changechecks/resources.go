package changechecks

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ChangeChecker is a lint.Checker for resources that manage something outside the cluster, such as a Harbor project.
// Only the checker knows whether editing or deleting such a resource destroys data.
type ChangeChecker interface {
	lint.Checker
	// CheckChange returns the faults of a change by resource. A resource may belong to either revision.
	CheckChange(
		ctx context.Context,
		change compare.ResourceChange,
	) (map[*unstructured.Unstructured][]finding.Fault, error)
}

// checkExternalResources passes each ChangeChecker its resources from both revisions, one API server at a time.
func checkExternalResources(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, candidate := range comparison.Head.Options.Checkers {
		checker, ok := candidate.(ChangeChecker)
		if !ok {
			continue
		}

		for _, resources := range groupResourcesByServer(comparison, checker.Kinds()) {
			findings = append(findings, runChangeChecker(ctx, comparison, checker, resources)...)
		}
	}

	return findings
}

// groupResourcesByServer returns the resources of some kinds from both revisions, with one group for each API server.
func groupResourcesByServer(comparison *compare.Comparison, kinds []schema.GroupVersionKind) [][]*compare.Node {
	var groups [][]*compare.Node
	indexes := map[compare.APIServer]int{}
	for _, node := range slices.Concat(comparison.Base.Nodes, comparison.Head.Nodes) {
		isComparable := node.Role == deploy.Regular && node.IsKnownInBothRevisions()
		if !isComparable || !slices.Contains(kinds, node.GroupVersionKind()) {
			continue
		}

		server := node.APIServer()
		if i, seen := indexes[server]; seen {
			groups[i] = append(groups[i], node)
			continue
		}

		indexes[server] = len(groups)
		groups = append(groups, []*compare.Node{node})
	}

	return groups
}

// runChangeChecker returns the findings of a checker for the resources of one API server.
func runChangeChecker(
	ctx context.Context,
	comparison *compare.Comparison,
	checker ChangeChecker,
	resources []*compare.Node,
) []Finding {
	var findings []Finding

	faults, err := checker.CheckChange(ctx, newResourceChange(resources))
	if err != nil {
		// The last resource belongs to the new revision, if that has any.
		last := resources[len(resources)-1]
		findings = append(findings, Finding{Entry: last.Entry, Failure: err})
	}

	for _, resource := range resources {
		for _, fault := range faults[resource.Unstructured] {
			findings = append(findings, reportResourceFault(ctx, comparison, resource, fault))
		}
	}

	return findings
}

// newResourceChange sorts resources by revision, and records which of them the change deletes or updates.
func newResourceChange(resources []*compare.Node) compare.ResourceChange {
	change := compare.ResourceChange{
		Updates: map[*unstructured.Unstructured]*unstructured.Unstructured{},
		Deleted: map[*unstructured.Unstructured]bool{},
		Forced:  map[*unstructured.Unstructured]bool{},
	}

	for _, resource := range resources {
		manifest := resource.Unstructured
		if !resource.Side.IsBase {
			change.After = append(change.After, manifest)
			continue
		}

		isDeleted := resource.Deletion() != nil
		change.Before = append(change.Before, manifest)
		change.Deleted[manifest] = isDeleted

		updated := resource.InOtherRevision
		if isDeleted || updated == nil {
			continue
		}

		apply := updated.ApplyRule()
		if !apply.CreateOnly && len(compare.ChangeOf(updated).Fields) > 0 {
			change.Updates[manifest] = updated.Unstructured
			change.Forced[manifest] = apply.RecreatesRefused
		}
	}

	return change
}

// reportResourceFault returns the finding for a fault of a ChangeChecker, at the edit that causes it.
func reportResourceFault(
	ctx context.Context,
	comparison *compare.Comparison,
	resource *compare.Node,
	fault finding.Fault,
) Finding {
	// A fault at a resource of the base is about its deletion, either for good or by a force setting.
	if resource.Side.IsBase {
		if deletion := resource.Deletion(); deletion != nil {
			edit, _ := explainDeletion(ctx, comparison, resource, deletion)
			certainty := deletion.Certainty
			certainty.Race = ""
			return objectFinding(resource, edit, fault, certainty)
		}

		resource = resource.InOtherRevision
		fault.Message = "the force setting deletes the resource and creates it again; " + fault.Message
	}

	// A rendered resource has no lines of its own, so the finding points at an input of its release.
	if resource.Release != nil {
		fault.Object.Field = fault.Field
		edit := comparison.CausingEdits(ctx, compare.ChangeOf(resource), nil)[0]
		return objectFinding(resource, edit, fault, compare.Certainty{}).covering(resource)
	}

	edit := compare.Edit{Position: resource.Entry.Locate(fault), Origin: values.Origin{Field: fault.Field}}
	if fault.IsLoss() && fault.Severity == finding.Error {
		fault = fault.WithFix(acceptLossFix(fault.Code, resource, edit))
	}

	return findingAtEdit(resource.Entry, edit, fault).covering(resource)
}
