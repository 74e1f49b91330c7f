package changechecks

import (
	"cmp"
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// stepLoss says how an object is deleted in a step, which is a state between the base and the new revision.
//
// Controllers do not apply a commit all at once. For example, one commit removes a claim and sets "prune: false" on
// its Kustomization. The Kustomization can read the new files before it gets its new spec, and then prunes the claim.
type stepLoss struct {
	step *compare.Step
	// trigger is the object of the base that the step prunes or replaces: the lost object, or one of its owners.
	trigger *compare.Node
	// effect describes the action of the controller, such as "deletes it".
	effect    string
	certainty compare.Certainty
	// keep is the setting that would prevent the loss, if there is one.
	keep compare.KeepSetting
}

// findStepLoss returns the most certain way in which a step of any of its owners deletes an object of the base, or nil.
// finalDeletion is the deletion that follows from the two revisions alone, or nil.
func findStepLoss(ctx context.Context, node *compare.Node, finalDeletion *compare.Deletion) *stepLoss {
	var mostCertain *stepLoss
	for owner := range node.Owner.SelfAndOwners() {
		for _, step := range owner.Steps {
			loss := lossCausedByStep(ctx, step, node, finalDeletion)
			if loss == nil {
				continue
			}

			loss.certainty = loss.certainty.Merge(step.Certainty)
			if loss.certainty.IsCertain() {
				return loss
			}
			if mostCertain == nil || loss.certainty.Exceeds(mostCertain.certainty) {
				mostCertain = loss
			}
		}
	}

	return mostCertain
}

// lossCausedByStep returns the loss that one step causes, or nil. It also considers the owners outside that step.
func lossCausedByStep(
	ctx context.Context,
	step *compare.Step,
	node *compare.Node,
	finalDeletion *compare.Deletion,
) *stepLoss {
	loss := lossInStep(ctx, step, node)
	if loss == nil {
		if finalDeletion != nil {
			return nil
		}
		return lossOfKeepSetting(step, node)
	}

	if finalDeletion != nil && loss.trigger.Owner != step.Applier {
		return nil // An owner further down deletes the object, and that owner has steps of its own.
	}

	// An object that moves is not pruned if its new owner applies it first.
	if handover, changesOwner := compare.HandoverOf(loss.trigger); changesOwner {
		if handover.IsSafe() {
			return nil
		}
		loss.certainty.Race = cmp.Or(loss.certainty.Race, handover.RequiredOrder())
	}

	return loss
}

// lossInStep returns how a step by itself deletes an object of the base.
// It returns nil if the object survives, or if the step fails before it deletes anything.
func lossInStep(ctx context.Context, step *compare.Step, node *compare.Node) *stepLoss {
	// Checking a step is expensive, so that waits until the step is known to delete something.
	loss := lossIfStepSucceeds(ctx, step, node)
	if loss == nil || !step.RunChecks(ctx) {
		return nil
	}

	for owner := range step.Find(loss.trigger.Owner).SelfAndOwners() {
		ownerInStep := owner.InOtherRevision
		if ownerInStep == nil {
			continue
		}
		if failsBeforePruning(ctx, ownerInStep) {
			return nil
		}

		namespace := findUndeclaredNamespace(node.Side, ownerInStep)
		if namespace != "" && !loss.certainty.DependsOnCluster() {
			loss.certainty.Unless = fmt.Sprintf("that fails because the namespace %q does not exist", namespace)
		}
	}

	return loss
}

// lossIfStepSucceeds returns how a step prunes an object of the base or recreates it by force, or nil.
func lossIfStepSucceeds(ctx context.Context, step *compare.Step, node *compare.Node) *stepLoss {
	inStep := step.Find(node)
	if inStep == nil {
		return nil
	}

	deletion := inStep.Deletion()
	if deletion == nil {
		return lossByForce(ctx, step, node, inStep)
	}
	if deletion.Manual {
		return nil // Nobody prunes by hand in the moment between two syncs.
	}

	// The step has its own copies of the nodes. Walking up both chains of owners finds the trigger in the base.
	trigger := node
	for current := inStep; current != deletion.Trigger; current = current.Owner {
		trigger = trigger.Owner
	}

	var effect string
	switch {
	case deletion.ReinstallField != "":
		effect = "changes " + deletion.ReinstallField + " of " + trigger.String() + ", which uninstalls the release"
	case trigger != node:
		effect = "deletes " + trigger.String()
	default:
		effect = "deletes it"
	}

	return &stepLoss{step: step, trigger: trigger, effect: effect, certainty: deletion.Certainty, keep: deletion.Keep}
}

// lossByForce returns the loss of an object that a force setting recreates in the step, or nil.
// If the new revision recreates the object too, checkUpdates reports that instead.
func lossByForce(ctx context.Context, step *compare.Step, node, inStep *compare.Node) *stepLoss {
	field := forceRecreatedField(ctx, inStep)
	if field == "" || forceRecreatedField(ctx, node) != "" {
		return nil
	}

	effect := "replaces it by force, because " + field + " cannot be changed"
	return &stepLoss{step: step, trigger: node, effect: effect}
}

// forceRecreatedField returns the immutable field for which a force setting recreates a live object, or "".
func forceRecreatedField(ctx context.Context, live *compare.Node) string {
	if live.InOtherRevision == nil || !live.InOtherRevision.ApplyRule().RecreatesRefused {
		return ""
	}

	return refusedField(ctx, live)
}

// lossOfKeepSetting returns the loss of an object whose keep annotation the step removes, so that the rest of the
// change deletes the object. It returns nil if the object stays.
func lossOfKeepSetting(step *compare.Step, node *compare.Node) *stepLoss {
	if !usesOldSpec(step) || node.Owner != step.Applier {
		return nil
	}

	updated := step.UpdatedNode(node)
	if updated == nil {
		return nil
	}

	deletion := updated.Deletion()
	if deletion == nil || deletion.Manual {
		return nil
	}

	const effect = "removes the setting that keeps it"
	return &stepLoss{step: step, trigger: node, effect: effect, certainty: deletion.Certainty}
}

// isMoreCertainThan reports whether the loss should be reported in place of a deletion, which may be nil.
func (l *stepLoss) isMoreCertainThan(deletion *compare.Deletion) bool {
	return deletion == nil || l.certainty.Exceeds(deletion.Certainty)
}

// report returns the DataLoss finding, at the edit that reaches the owner too early or too late.
func (l *stepLoss) report(
	ctx context.Context,
	comparison *compare.Comparison,
	advisor keepAdvisor,
	lost *compare.Node,
) Finding {
	edit, changed := specEditOfStep(ctx, comparison, l.step)
	reason := describeStep(l.step, changed) + ", and " + l.effect
	fault := dataLossFault(lost, reason).WithFix(l.chooseFix(ctx, advisor, lost, changed))

	lossCertainty := certaintyOfLoss(l.step.Comparison, lost, l.step.Find(l.trigger))
	return objectFinding(lost, edit, fault, l.certainty.Merge(lossCertainty))
}

// chooseFix advises to split the commit if some order is safe, and otherwise to protect the object first.
func (l *stepLoss) chooseFix(ctx context.Context, advisor keepAdvisor, lost *compare.Node, changed string) finding.Fix {
	setting := cmp.Or(l.keep, lost.KeepSetting())
	if advice := safeOrderAdvice(ctx, l.step, lost, changed); advice != "" {
		return advisor.completeFix(lost, setting, "", finding.Step{Do: advice})
	}

	protection := deployFirstStep("a commit that turns the force setting off")
	if l.keep.Exists() {
		protection = keepSettingStep("first deploy", l.keep)
	}

	// A removed owner may stay in the cluster, so its workloads keep running as the step leaves them.
	isOwnerRemoved := l.step.Applier.InOtherRevision == nil
	if inStep := l.step.Find(lost); isOwnerRemoved && inStep != nil {
		advisor.workloads = continuedWorkloads(l.step.Comparison)
		return advisor.completeFix(inStep, setting, purposeKeep, protection)
	}

	return advisor.completeFix(lost, setting, purposeKeep, protection)
}
