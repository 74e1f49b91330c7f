package changechecks

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// Advice that several checks give.
const (
	adviceRevert   = "revert the change"
	adviceKeepName = "keep the old name and namespace"
	// adviceUseLiveName is for a name that differs in every render.
	// Any other fixed name would create a new, empty object.
	adviceUseLiveName = "first give it the name that it has in the cluster, in a commit of its own"
)

// The purposes that introduce a fix for data that a change deletes.
const (
	purposeKeep = "to keep it"
	purposeMove = "to move it"
)

// refusalWithFixes returns the fault for an update that the API server refuses, with two ways out: to revert the
// change, or to patch or replace the live object by hand. The manual procedure starts with the preparation steps.
// The tests in test/judge run these procedures against the real controllers.
func refusalWithFixes(change *compare.Change, refusal hazard.Refusal, preparation []finding.Step) finding.Fault {
	fault := updateRefusedFault(change.After, refusal)
	if refusal.Command == "" && fault.RemedyText() != "" {
		// The refusal comes with a better remedy than replacing the object.
		return fault
	}

	fault = fault.WithoutFixes().Advise(adviceRevert)
	if refusal.Command != "" {
		patch := finding.Step{Do: "patch the object:", Copy: refusal.Command}
		steps := slices.Concat(preparation, manualCommandSteps(change.After, patch))
		return fault.WithFix(finding.Fix{Do: "update it by hand", Steps: steps})
	}

	replacement := hazard.ReplacementOf(change.Before.Unstructured, change.After.Unstructured)
	if replacement.IfClaimsMatch != nil {
		return fault.WithFix(claimTemplateFixes(change.Before, change.After, replacement, preparation)...)
	}
	if replacement.Command == "" {
		return fault.WithNote(replacement.Effect).Advise(replacement.Alternative)
	}

	deletion := manualCommandSteps(change.After, replacement.DeletionStep())
	steps := slices.Concat(
		preparation,
		replacement.SaveSteps,
		deletion,
		replacement.ClaimSteps,
		replacement.RestoreSteps,
	)
	return fault.WithFix(finding.Fix{Do: "replace it by hand", Steps: steps})
}

// claimTemplateFixes returns the ways to give a StatefulSet a claim template that existing claims cannot follow.
// The replacement comes first, and with a deletion to copy, only if the files suggest that no data has to move.
func claimTemplateFixes(
	before, after *compare.Node,
	replacement hazard.Replacement,
	preparation []finding.Step,
) []finding.Fix {
	replaceWith := func(deletion finding.Step) finding.Fix {
		steps := slices.Concat(preparation, manualCommandSteps(after, deletion))
		return finding.Fix{When: hazard.ClaimsMatch, Do: "replace it by hand", Steps: steps}
	}

	if !hazard.WritesOutDefaultClass(before.Unstructured, after.Unstructured, appliedStorageClasses(after)) {
		return []finding.Fix{
			{Do: replacement.Alternative},
			replaceWith(finding.Step{Do: "delete the StatefulSet with --cascade=orphan"}),
		}
	}

	return []finding.Fix{
		replaceWith(replacement.IfClaimsMatch.DeletionStep()),
		{When: "if the claims differ", Do: replacement.Alternative},
	}
}

// manualCommandSteps surrounds a command on a live object with the steps that get the new manifest applied.
func manualCommandSteps(node *compare.Node, command finding.Step) []finding.Step {
	release := node.Release
	if release != nil && release.Applier == chartcheck.Operator {
		return []finding.Step{
			{Do: "set spec.suspend: true on " + release.Resource.String() + ", and wait for the condition Suspended"},
			command,
			{Do: "apply the change, and set spec.suspend: false"},
		}
	}

	retryCommand := ""
	if node.Owner != nil {
		retryCommand = tools.RetryCommand(node.Owner.Unstructured, node.Owner.ID.Namespace)
	}
	if retryCommand == "" {
		return []finding.Step{command, {Do: "apply the change right after that"}}
	}

	var steps []finding.Step
	if release != nil && release.Applier == chartcheck.Flux && uninstallsAfterFailure(release) {
		// The procedure lets the upgrade fail, which must not uninstall the release.
		steps = append(steps, finding.Step{Do: "set spec.upgrade.remediation.strategy: rollback"})
	}

	// The command comes after the merge, because Flux and Argo CD would undo it before that.
	return append(steps,
		finding.Step{Do: "merge the change, and wait until the update has failed"},
		command,
		finding.Step{Do: "retry the update:", Copy: retryCommand},
	)
}

// fixWithSteps returns a fix that consists of steps. The purpose may be empty. A single step is not numbered.
func fixWithSteps(purpose string, steps ...finding.Step) finding.Fix {
	if len(steps) == 1 {
		return finding.Fix{When: purpose, Do: steps[0].Do, Copy: steps[0].Copy}
	}

	return finding.Fix{When: purpose, Steps: steps}
}

// deployFirstStep returns the step for a setting that must reach the cluster before the change does.
func deployFirstStep(setting string) finding.Step {
	return finding.Step{Do: "first deploy " + setting}
}

// keepSettingStep returns the step that protects an object from deletion. It starts with the action, such as
// "first deploy". An annotation gets a line of its own, so that it can be copied.
func keepSettingStep(action string, setting compare.KeepSetting) finding.Step {
	if setting.Annotation == "" {
		return finding.Step{Do: action + " " + setting.String()}
	}

	if setting.CreateOnly != nil {
		return finding.Step{
			Do:   action + " " + setting.String() + ", and set it by hand too, because Flux never updates that object:",
			Copy: annotateCommand(setting.CreateOnly),
		}
	}

	return finding.Step{Do: action + " this annotation on " + setting.Object + ":", Copy: setting.Annotation}
}

// acceptLossFix returns the last fix of a loss, which is to ignore the finding.
func acceptLossFix(code finding.Code, node *compare.Node, edit compare.Edit) finding.Fix {
	return fixWithSteps("to accept the loss", ignoreFindingStep(code, node, edit))
}

// ignoreFindingStep returns the step that ignores a finding about an object. It prefers a comment on the reported
// line. That does not work for a removed line, nor for a line of a chart, which other releases may share.
func ignoreFindingStep(code finding.Code, node *compare.Node, edit compare.Edit) finding.Step {
	takesComments := !isUpgradedByHelmCommand(node.Release) || isEditedFile(node.Side, edit.Position.File)
	if !takesComments || edit.Cause.Removed || edit.InChart {
		return addIgnoreStep(code, "resource", node.String())
	}

	return finding.Step{
		Do:   "add this comment to the reported line:",
		Copy: fmt.Sprintf("# portcullis:ignore %s REASON", code),
	}
}

// addIgnoreStep returns the step that ignores a code in the configuration file. The key is "resource" or "file".
func addIgnoreStep(code finding.Code, key, value string) finding.Step {
	return finding.Step{
		Do:   `add this to "ignores" in .portcullis.yaml:`,
		Copy: fmt.Sprintf("{code: %s, %s: %q, reason: REASON}", code, key, value),
	}
}
