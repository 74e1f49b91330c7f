package changechecks

import (
	"cmp"
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// describeStep explains to the user how a cluster gets into a step: a state in which one owner, such as a
// Kustomization or a HelmRelease, has received only a part of the commit. changed names the edit that is still
// missing, such as "spec.prune", as specEditOfStep returns it.
func describeStep(step *compare.Step, changed string) string {
	owner := step.Applier
	name := owner.String()

	switch {
	case step.EarlyInput != nil:
		early := describeInput(step, step.EarlyInput)
		late := describeInput(step, step.LateInput)
		return name + " is reconciled with the change to " + early + " and without that to " + late
	case owner.Kind == flux.KindHelmRelease && usesOldSpec(step):
		return name + " is upgraded to the new chart with its old values"
	case owner.Kind == flux.KindHelmRelease:
		return name + " is upgraded with its new values before the new chart arrives"
	case owner.InOtherRevision == nil:
		return name + " applies this commit before it is removed"
	case owner.IsNeverUpdated():
		return name + " is never updated, so it applies this commit with its old spec"
	default:
		return name + " applies this commit before it gets the change to " + changed
	}
}

// describeInput names an input of the owner of a step: its own spec, or a ConfigMap or Secret that it reads.
func describeInput(step *compare.Step, input *compare.Node) string {
	if input == step.Applier.InOtherRevision {
		return "its spec"
	}

	return input.String()
}

// usesOldSpec reports whether the owner of a step reads the new files with its old spec, and not the other way round.
func usesOldSpec(step *compare.Step) bool {
	return step.Spec == step.Applier
}

// safeOrderAdvice says which part of the change to commit first, so that the step does not delete an object.
// It returns "" if no order is known to keep the object.
func safeOrderAdvice(ctx context.Context, step *compare.Step, lost *compare.Node, changed string) string {
	owner := step.Applier
	if owner.InOtherRevision == nil {
		if isDeletedWithOwner(lost, owner) {
			return ""
		}
		return "remove " + owner.String() + " in a commit of its own, and change its files in a later one"
	}

	if owner.IsNeverUpdated() {
		return ""
	}

	// The other order is only advised after it has been built and shown to keep the object.
	reversed := step.Reversed(ctx)
	if reversed == nil || lossInStep(ctx, reversed, lost) != nil {
		return ""
	}

	return splitCommitAdvice(step, changed)
}

// splitCommitAdvice says how to split the change so that the cluster does not pass through the step.
func splitCommitAdvice(step *compare.Step, changed string) string {
	switch {
	case step.EarlyInput != nil:
		return "commit the change to " + step.LateInput.String() + " first, and the rest once that is applied"
	case step.Applier.Kind != flux.KindHelmRelease || step.Applier.BecomesSuspended():
		return "commit the change to " + changed + " first, and the rest once that is applied"
	case usesOldSpec(step):
		return "commit the new values first, and the chart once they are applied"
	default:
		return "commit the chart first, and the new values once it is deployed"
	}
}

// specEditOfStep returns the edit that reaches the owner of a step too early or too late, and the names of the
// settings or of the object that this edit changes.
func specEditOfStep(
	ctx context.Context,
	comparison *compare.Comparison,
	step *compare.Step,
) (edit compare.Edit, changed string) {
	if early := step.EarlyInput; early != nil {
		if early.InOtherRevision == nil {
			return early.WholeObjectEdit(), early.String()
		}
		return firstSpecEdit(ctx, comparison, early)
	}

	owner := step.Applier
	if owner.InOtherRevision == nil {
		return removalEdit(ctx, comparison, owner), ""
	}

	input := firstChangedInput(step)
	if input == nil || owner.SpecChanged() {
		return firstSpecEdit(ctx, comparison, owner.InOtherRevision)
	}

	// The spec stays the same, so the edit is in the values or variables that the owner reads.
	if input.InOtherRevision == nil {
		return input.WholeObjectEdit(), input.String()
	}

	edit, _ = firstSpecEdit(ctx, comparison, input.InOtherRevision)
	return edit, input.String()
}

// firstChangedInput returns the first changed ConfigMap or Secret of a step as the base has it, or nil.
// The owner stands in for an input that the base does not have.
func firstChangedInput(step *compare.Step) *compare.Node {
	for _, input := range step.PinnedInputs {
		if input.IsUnchanged() {
			continue
		}

		if input.Side.IsBase {
			return input
		}
		return cmp.Or(input.InOtherRevision, step.Applier)
	}

	return nil
}
