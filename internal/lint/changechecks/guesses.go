package changechecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const (
	causeArtifactNotRead   finding.Cause = "artifact not read"
	causeVariablesDisputed finding.Cause = "variables defined in several files"
	causeMoveUnclear       finding.Cause = "unclear move of a root chart"
)

// checkGuessedBuilds reports the Flux Kustomizations and root charts whose change can be compared only on a guess.
// The guess may be wrong, and then hides a deletion.
func checkGuessedBuilds(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, node := range comparison.Head.Nodes {
		if edit, found := node.ArtifactEdit(); found {
			fault := finding.Fault{
				Severity:  finding.Warning,
				Unchecked: causeArtifactNotRead,
				Message:   "the change is not compared, because the source changes, and no artifact or bucket is read",
			}
			findings = append(findings, reportGuessedBuild(node, edit, fault))
		}

		if guess, found := node.FindVariableGuess(); found {
			const format = "the change is not compared, because nothing shows which file gives the cluster ${%s}: %s"
			fault := finding.Fault{
				Severity:  finding.Warning,
				Unchecked: causeVariablesDisputed,
				Message:   fmt.Sprintf(format, guess.Variable, joinNames(guess.Files)),
				Remedy:    `first merge a .portcullis.yaml that lists the right file in the "paths" of the cluster`,
			}
			findings = append(findings, reportGuessedBuild(node, guess.Edit, fault))
		}
	}

	for _, node := range comparison.Base.Nodes {
		if node.HasUnclearMove {
			findings = append(findings, reportUnclearMove(node))
		}
		if application := node.SwitchedApplication(); application != nil {
			findings = append(findings, reportSwitchedRoot(node.InOtherRevision, application))
		}
	}

	return findings
}

// reportUnclearMove reports a root chart of the base that several new folders may replace.
func reportUnclearMove(root *compare.Node) Finding {
	fault := finding.Fault{
		Severity:  finding.Warning,
		Unchecked: causeMoveUnclear,
		Message:   "the change is not compared, because nothing shows which new folder takes the place of this root chart",
		Remedy:    "move one root chart at a time, and add or remove others in a later change",
	}

	return reportGuessedBuild(root, compare.EditAt(root.Entry.Document.Position(""), true), fault)
}

// reportSwitchedRoot reports a root chart of the head whose own Application now installs a different chart.
func reportSwitchedRoot(root, application *compare.Node) Finding {
	const format = "the change is not compared, because %s now installs another folder, which renders other objects"
	fault := finding.Fault{
		Severity:  finding.Warning,
		Unchecked: causeMoveUnclear,
		Message:   fmt.Sprintf(format, application),
		Remedy:    "switch to an exact copy, and edit it only in the change that deletes the old folder",
	}

	return reportGuessedBuild(root, compare.EditAt(root.Entry.Document.Position(""), false), fault)
}

// reportGuessedBuild completes the fault for a Kustomization or a root chart.
func reportGuessedBuild(resource *compare.Node, edit compare.Edit, fault finding.Fault) Finding {
	fault.Code = finding.NotCompared
	fault = fault.WithFix(reviewAndIgnoreFix("resource", resource.String()))

	return findingAtEdit(resource.OwnEntry(), edit, fault)
}
