package workspace

import (
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// lowerInferredErrors turns the errors in the manifests of inferred Applications into warnings.
//
// An Application is inferred if only a folder suggests it: an ApplicationSet deploys clusters/{{name}}, and there is a
// folder clusters/north. That cluster may not exist, so an error in that folder is not certain.
//
// requested is true if the user has named or changed the files. The finding then also counts as not checked, so that
// the run does not pass.
func lowerInferredErrors(result *lint.Result, requested bool) {
	hideInferredCopies(result)

	for _, entry := range result.Entries {
		// This concerns only plain manifests. An overlay is checked even if nothing applies it.
		if entry.Failure != nil || !entry.Document.AppliedBy().IsInferredDirectory() {
			continue
		}

		for i, reported := range entry.Findings {
			if reported.Severity == finding.Error && !reported.Transition {
				entry.Findings[i].Fault = lowerInferredError(reported.Fault, requested)
			}
		}
	}
}

func lowerInferredError(fault finding.Fault, requested bool) finding.Fault {
	fault = fault.Lower(finding.Unless("the set does not generate an Application for this folder"))
	if !requested {
		return fault
	}
	return fault.AsGap(gitops.CauseGenerator, "correct it, exclude the folder, or "+gitops.RemedyListClusters)
}

// hideInferredCopies hides a finding of an inferred Application if a known owner of the same file has it as an error.
func hideInferredCopies(result *lint.Result) {
	var inferredEntries []*lint.Entry
	certainErrors := map[findingKey]bool{}

	for _, entry := range result.Entries {
		owner := entry.Document.AppliedBy()
		if owner == nil {
			continue
		}
		if owner.IsInferred() {
			inferredEntries = append(inferredEntries, entry)
			continue
		}

		for _, reported := range entry.Findings {
			if reported.Severity == finding.Error {
				certainErrors[newFindingKey(entry, reported)] = true
			}
		}
	}

	for _, entry := range inferredEntries {
		entry.Hide(lint.Replaced, func(_ int, reported lint.Finding) bool {
			return certainErrors[newFindingKey(entry, reported)]
		})
	}
}

// findingKey identifies a finding regardless of the cluster and namespace that its object is applied to.
type findingKey struct {
	position repo.Position
	code     finding.Code
	kind     string
	name     string
}

func newFindingKey(entry *lint.Entry, reported lint.Finding) findingKey {
	key := findingKey{
		position: reported.Position,
		code:     reported.Code,
		kind:     reported.Object.Kind,
		name:     reported.Object.Name,
	}

	// A finding without an object is about the entry's own resource.
	if key.kind == "" && entry.Resource != nil {
		key.kind = entry.Resource.Kind
		key.name = entry.Resource.Name
	}
	return key
}
