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
)

// checkGuessedBuilds reports the Flux Kustomizations whose change is compared only on a guessed input.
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

	return findings
}

// reportGuessedBuild completes the fault for a Kustomization.
func reportGuessedBuild(kustomization *compare.Node, edit compare.Edit, fault finding.Fault) Finding {
	fault.Code = finding.NotCompared
	fault = fault.WithFix(reviewAndIgnoreFix("resource", kustomization.String()))

	return findingAtEdit(kustomization.OwnEntry(), edit, fault)
}
