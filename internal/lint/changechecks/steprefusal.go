package changechecks

import (
	"context"
	"fmt"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkStepRefusals warns of an immutable field that gets the wrong value in a step between the two revisions.
// In that step, an owner such as a Kustomization applies the new files with its old spec. It may then create an
// object with a default, which the API server does not let the new spec correct.
func checkStepRefusals(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, owner := range comparison.Base.Nodes {
		step := owner.OldSpecStep()
		if step == nil || owner.InOtherRevision == nil || owner.IsNeverUpdated() {
			continue
		}

		for _, desired := range owner.InOtherRevision.Children() {
			// Checking a step is expensive, so that waits until there is a refusal.
			if findRefusalAfterStep(ctx, step, desired) == nil || !step.RunChecks(ctx) {
				continue
			}

			// RunChecks may have built the step again, so the refusal is confirmed with its new objects.
			refusal := findRefusalAfterStep(ctx, step, desired)
			if refusal == nil || failsBeforePruning(ctx, appliedInStep(step, desired).Owner) {
				continue
			}

			findings = append(findings, reportStepRefusal(ctx, comparison, step, desired, refusal.Field))
		}
	}

	return findings
}

// findRefusalAfterStep returns why an object cannot be updated from its state in the step to its desired state, or nil.
func findRefusalAfterStep(ctx context.Context, step *compare.Step, desired *compare.Node) *hazard.Refusal {
	intermediate := appliedInStep(step, desired)
	if intermediate == nil || desired.Role != deploy.Regular || !desired.IsKnownInBothRevisions() {
		return nil
	}

	apply := desired.ApplyRule()
	if apply.CreateOnly || apply.RecreatesRefused {
		return nil
	}

	hasRandomOutput := desired.SecondRender != nil
	if hasRandomOutput || reflect.DeepEqual(intermediate.Object, desired.Object) {
		return nil
	}
	if isRefusedFromBase(ctx, desired) {
		return nil // The comparison of the two revisions reports that.
	}
	if desired.HasPlaceholder(intermediate.Object) || desired.HasPlaceholder(desired.Object) {
		return nil // The real values are not known.
	}

	refusals := hazard.UpdateRefusals(ctx, intermediate.Unstructured, desired.Unstructured, apply.KeepsDefaults())
	for _, refusal := range refusals {
		// If the update in the step is refused too, the object never gets the wrong value.
		if refusal.IsCertain() && !isRefusedFromBase(ctx, intermediate) {
			return &refusal
		}
	}

	return nil
}

// appliedInStep returns an object of the new revision as the owner of the step applies it, or nil.
func appliedInStep(step *compare.Step, desired *compare.Node) *compare.Node {
	for _, node := range step.Comparison.Head.NodesByID[desired.ID] {
		if node.Role == deploy.Regular && node.Owner != nil && node.Owner.ID == step.Applier.ID {
			return node
		}
	}

	return nil
}

// isRefusedFromBase reports whether an object certainly cannot be updated from its state in the base revision.
func isRefusedFromBase(ctx context.Context, node *compare.Node) bool {
	return node.InOtherRevision != nil && refusedField(ctx, node.InOtherRevision) != ""
}

// reportStepRefusal returns the warning at the edit of the spec that arrives too late.
func reportStepRefusal(
	ctx context.Context,
	comparison *compare.Comparison,
	step *compare.Step,
	desired *compare.Node,
	field string,
) Finding {
	const format = "%s, which gives %s a value of %s that the next update cannot change"

	edit, changed := specEditOfStep(ctx, comparison, step)
	fault := finding.Fault{
		Code:    finding.UpdateRefused,
		Object:  finding.Object{Field: field},
		Message: fmt.Sprintf(format, describeStep(step, changed), desired, field),
		Remedy:  splitCommitAdvice(step, changed),
	}
	return objectFinding(desired, edit, fault, compare.CertainUnless("the changes arrive in the other order"))
}
