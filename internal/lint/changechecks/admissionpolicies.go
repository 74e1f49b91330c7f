package changechecks

import (
	"context"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/admissionpolicy"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkAdmissionPolicies evaluates admission policies with the objects of the base revision as the old objects, and
// reports the bindings that lose their parameter. The check of a single revision treats every object as new, so its
// denials are replaced here. That must happen before the findings of the two revisions are compared.
func checkAdmissionPolicies(ctx context.Context, comparison *compare.Comparison) []Finding {
	lostParameters := evaluatePoliciesAsUpdates(ctx, comparison)

	var findings []Finding
	for _, lost := range lostParameters {
		reference, found := findBrokenParamRef(comparison, lost)
		if found && !reference.isTargetKept() {
			findings = append(findings, reportBrokenReferences(ctx, comparison, []brokenReference{reference}))
		}
	}

	return findings
}

// evaluatePoliciesAsUpdates replaces the AdmissionDenied findings of both revisions.
// It returns the parameters that a binding finds in the base and no longer finds in the new revision.
func evaluatePoliciesAsUpdates(ctx context.Context, comparison *compare.Comparison) []admissionpolicy.LostParameter {
	checker := admissionpolicy.NewChecker()

	var lostParameters []admissionpolicy.LostParameter
	for _, name := range clustersWithBindings(comparison.Head) {
		base, head := comparison.Clusters(name)
		if head == nil || base == nil {
			continue
		}

		hideDenials(head)
		lost, err := checker.CheckOver(ctx, head, base)
		if err != nil {
			return nil // Run reports the interruption.
		}
		lostParameters = append(lostParameters, lost...)

		// The denials of the base are never printed. They only show which denials of the new revision are old.
		baseHadDenials := hideDenials(base)
		if baseHadDenials || slices.ContainsFunc(head.Entries, hasDenial) {
			if _, err := checker.CheckOver(ctx, base, base); err != nil {
				return nil // Run reports the interruption.
			}
		}

		for _, note := range head.AdmissionNotes {
			addNoteOnce(comparison.Result, note)
		}
	}

	return lostParameters
}

// clustersWithBindings returns the sorted names of the clusters that have an admission policy binding.
func clustersWithBindings(revision *compare.Side) []string {
	clusters := map[string]bool{}
	for _, node := range revision.Nodes {
		if admissionpolicy.IsBinding(node.Unstructured) {
			clusters[node.Entry.Cluster] = true
		}
	}

	return slices.Sorted(maps.Keys(clusters))
}

// findBrokenParamRef describes a lost parameter as a broken spec.paramRef of its binding.
// It returns false if no edit of the parameter or the binding explains the loss.
func findBrokenParamRef(comparison *compare.Comparison, lost admissionpolicy.LostParameter) (brokenReference, bool) {
	binding := findNode(comparison.Head, lost.Binding)
	parameter := findNode(comparison.Base, lost.Parameter)
	if binding == nil || parameter == nil || !parameter.IsKnownInBothRevisions() {
		return brokenReference{}, false
	}

	cause := causeOfLostParameter(binding, parameter)
	if cause.After != nil && len(cause.Fields) == 0 {
		// The parameter is unchanged, and the policy now asks for another kind.
		return brokenReference{}, false
	}

	deniesKnownObject := lost.Denies && lost.Covered != ""
	effect := "the policy checks nothing"
	if lost.Denies {
		effect = "the API server denies every request that the binding covers"
	}
	if deniesKnownObject {
		effect += ", such as those for " + lost.Covered
	}

	problem := crosscheck.Problem{
		Code:    finding.ReferenceMissing,
		Path:    values.Path{"spec", "paramRef"},
		Subject: parameter.String() + " " + binding.ID.Name,
		Rule:    "then finds no " + parameter.ID.Kind + ", so " + effect,
		Remedy:  "keep the parameter",
		Fixes:   []finding.Fix{{Do: "also change or remove the binding"}},
	}
	return brokenReference{Problem: problem, referrer: binding, cause: cause, isFatal: deniesKnownObject}, true
}

// causeOfLostParameter returns the edit of the binding's paramRef, or else the edit or removal of the parameter.
func causeOfLostParameter(binding, parameter *compare.Node) *compare.Change {
	switch {
	case binding.InOtherRevision != nil && !haveSameValue(binding, binding.InOtherRevision, "spec", "paramRef"):
		return compare.ChangeOf(binding)
	case parameter.InOtherRevision != nil:
		return compare.ChangeOf(parameter.InOtherRevision)
	default:
		return &compare.Change{Before: parameter}
	}
}

// findNode returns the node of a written or rendered object, or nil. An empty namespace matches any namespace.
func findNode(revision *compare.Side, wanted lint.Object) *compare.Node {
	for _, node := range revision.Nodes {
		if node.Entry != wanted.Entry || node.ID.Name != wanted.GetName() || node.ID.Kind != wanted.GetKind() {
			continue
		}

		namespace := wanted.GetNamespace()
		if namespace == "" || node.ID.Namespace == "" || node.ID.Namespace == namespace {
			return node
		}
	}

	return nil
}

// hideDenials hides the AdmissionDenied findings of a cluster, and reports whether there were any.
func hideDenials(cluster *lint.Cluster) bool {
	hidden := 0
	for _, entry := range cluster.Entries {
		hidden += entry.Hide(lint.Replaced, func(_ int, f lint.Finding) bool { return isDenial(f) })
	}

	return hidden > 0
}

func hasDenial(entry *lint.Entry) bool {
	return slices.ContainsFunc(entry.Findings, isDenial)
}

func isDenial(f lint.Finding) bool {
	return f.Code == finding.AdmissionDenied
}
