package workspace

import (
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// doubtInferred revises the findings of Applications that only the names of files suggest. An error
// in their manifests becomes a warning. If the user asked about those manifests, by a change or by
// a path, it also counts as not checked, so that the run does not pass.
func doubtInferred(result *lint.Result, asked bool) {
	hideInferredCopies(result)
	for _, e := range result.Entries {
		if e.Failure != nil ||
			!e.Document.AppliedBy().IsInferredDirectory() { // An overlay is checked even if nothing applies it.
			continue
		}
		for i := range e.Findings {
			f := &e.Findings[i]
			if f.Severity != finding.Error || f.Transition {
				continue
			}
			f.Fault = f.Lower(finding.Unless("the set does not generate an Application for this folder"))
			if asked {
				f.Fault = f.AsGap(
					gitops.CauseGenerator,
					"correct it, exclude the folder, or "+gitops.RemedyListClusters,
				)
			}
		}
	}
}

// hideInferredCopies removes what an inferred Application repeats of a finding that another owner of the same file has.
func hideInferredCopies(result *lint.Result) {
	type statement struct {
		at         repo.Position
		code       finding.Code
		kind, name string
	}
	statementOf := func(e *lint.Entry, f lint.Finding) statement {
		if f.Object.Kind == "" && e.Resource != nil {
			return statement{f.Position, f.Code, e.Resource.Kind, e.Resource.Name}
		}
		return statement{f.Position, f.Code, f.Object.Kind, f.Object.Name}
	}
	var inferred []*lint.Entry
	certain := map[statement]bool{}
	for _, e := range result.Entries {
		switch by := e.Document.AppliedBy(); {
		case by.IsInferred():
			inferred = append(inferred, e)
		case by != nil:
			for _, f := range e.Findings {
				if f.Severity == finding.Error {
					certain[statementOf(e, f)] = true
				}
			}
		}
	}

	for _, e := range inferred {
		e.Hide(lint.Replaced, func(_ int, f lint.Finding) bool { return certain[statementOf(e, f)] })
	}
}
