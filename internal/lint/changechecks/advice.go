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

const (
	revert = "revert the change"
	// fixedName is for a name that differs in every render. Any other fixed name would be a new, empty object.
	fixedName = "first give it the name that it has in the cluster, in a commit of its own"
)

// The purposes of the fixes for data that a change deletes.
const (
	toKeep = "to keep it"
	toMove = "to move it"
)

// fixWithSteps returns a fix with the given steps. A single step gets no number.
func fixWithSteps(when string, steps ...finding.Step) finding.Fix {
	if len(steps) == 1 {
		return finding.Fix{When: when, Do: steps[0].Do, Copy: steps[0].Copy}
	}

	return finding.Fix{When: when, Steps: steps}
}

// deployFirstStep is the step for a setting that must reach the cluster before the change does.
func deployFirstStep(setting string) finding.Step {
	return finding.Step{Do: "first deploy " + setting}
}

// keepStep is the step that does something with a setting, such as "first deploy". An annotation gets its own line.
func keepStep(action string, setting compare.KeepSetting) finding.Step {
	if setting.Annotation == "" {
		return finding.Step{Do: action + " " + setting.String()}
	}

	return finding.Step{Do: action + " this annotation on " + setting.Object + ":", Copy: setting.Annotation}
}

// addIgnoreStep is the step that ignores the findings of a code for one "resource" or "file".
func addIgnoreStep(code finding.Code, key, value string) finding.Step {
	return finding.Step{
		Do:   `add this to "ignores" in .portcullis.yaml:`,
		Copy: fmt.Sprintf("{code: %s, %s: %q, reason: REASON}", code, key, value),
	}
}

// refusalWithFixes returns the finding of a refused update, with the ways to get past it. A procedure starts with the
// given preparation. test/judge runs these fixes against the controllers.
func refusalWithFixes(ch *compare.Change, r hazard.Refusal, preparation []finding.Step) finding.Fault {
	f := updateRefusedFault(ch.After, r)
	if r.Command == "" && f.RemedyText() != "" {
		return f
	}

	f = f.WithoutFixes().Advise(revert)
	if r.Command != "" {
		steps := byHand(ch.After, finding.Step{Do: "patch the object:", Copy: r.Command})
		return f.WithFix(finding.Fix{Do: "update it by hand", Steps: slices.Concat(preparation, steps)})
	}

	replacement := hazard.ReplacementOf(ch.Before.Unstructured, ch.After.Unstructured)
	if replacement.Command == "" {
		return f.WithNote(replacement.Effect)
	}

	deletion := finding.Step{Do: "delete the object:", Copy: replacement.Command}
	if replacement.Effect != "" {
		deletion.Do = "delete the object (" + replacement.Effect + "):"
	}

	steps := slices.Concat(preparation, byHand(ch.After, deletion))
	if replacement.ResizesClaims {
		steps = append(steps, finding.Step{Do: "expand each of its PersistentVolumeClaims too (none can shrink)"})
	}

	return f.WithFix(finding.Fix{Do: "replace it by hand", Steps: steps})
}

// byHand says when to run a command on an object, and how to make its tool apply the object again.
// The command comes after the merge, because Flux and Argo CD undo an earlier one.
func byHand(n *compare.Node, command finding.Step) []finding.Step {
	if n.Release != nil && n.Release.Applier == chartcheck.Operator {
		return []finding.Step{
			{Do: "set spec.suspend: true on " + n.Release.Resource.String()},
			command,
			{Do: "apply the change, and set spec.suspend: false"},
		}
	}

	retry := ""
	if n.Owner != nil {
		retry = tools.RetryCommand(n.Owner.Unstructured, n.Owner.ID.Namespace)
	}
	if retry == "" {
		return []finding.Step{command, {Do: "apply the change right after that"}}
	}

	var steps []finding.Step
	if n.Release != nil && n.Release.Applier == chartcheck.Flux && uninstallsAfterFailure(n.Release) {
		steps = append(steps, finding.Step{Do: "set spec.upgrade.remediation.strategy: rollback"})
	}

	return append(steps,
		finding.Step{Do: "merge the change, and wait until the update has failed"},
		command,
		finding.Step{Do: "retry the update:", Copy: retry},
	)
}
