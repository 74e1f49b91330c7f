package applicationset

import (
	"errors"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/budget"
)

// Problem is a mistake in an ApplicationSet, or a reason why a part of it could not be expanded.
type Problem struct {
	// Field is the path in the ApplicationSet, such as "spec.generators[0].list".
	Field string
	// Passes is true if Argo CD accepts, or may accept, the ApplicationSet despite the problem.
	Passes bool
	// Doubt explains how Argo CD may succeed, although it would fail with the files of this repository alone.
	Doubt string
	// Message is one sentence without a final stop.
	Message string
	// Fix says how to correct the ApplicationSet. It may be empty.
	Fix string
	// Remedy is set if a Git repository is not available, and says how to provide it.
	Remedy string
	// Limit is true if the expansion was given up, although Argo CD may finish it.
	Limit bool
}

// note adds a problem to the result, unless it is there already.
func (e *expansion) note(problem Problem) {
	if e.reported[problem] {
		return
	}
	e.reported[problem] = true
	e.out.Problems = append(e.out.Problems, problem)
}

// problem reports a mistake that Argo CD refuses, or an ApplicationSet that generates too much.
func (e *expansion) problem(field, message string) {
	e.note(Problem{Field: field, Message: message})
}

// refused reports an error for which Argo CD refuses a generator, together with its fix.
func (e *expansion) refused(field string, err error) {
	e.note(Problem{Field: field, Message: err.Error(), Fix: fixFor(err)})
}

// doubt reports a likely mistake that Argo CD accepts, such as a generator that yields nothing.
func (e *expansion) doubt(field, message string) {
	e.note(Problem{Field: field, Message: message, Passes: true})
}

// reportRenderError reports a template that fails with the given parameters.
func (e *expansion) reportRenderError(field string, err error, params parameters) {
	if errors.Is(err, budget.ErrLimit) {
		message := fmt.Sprintf("its Applications are not checked: the templates produce more than %d MiB", maxOutputMiB)
		e.note(Problem{Field: field, Message: message, Passes: true, Limit: true})
		return
	}
	if len(params.inferred.marks) > 0 {
		e.reportInferredFailure(field, err)
		return
	}

	// The errors of text/template have no types, so only their text shows that a cluster's metadata is missing.
	cause := err.Error()
	problem := Problem{Field: field, Message: cause, Fix: fixFor(err)}
	if e.controller.Complete && strings.Contains(cause, "<.metadata.") {
		problem.Fix = "if the cluster has it, add it to its entry under argocd.clusters in .portcullis.yaml"
	}

	mayMissMetadata := strings.Contains(cause, "metadata") || strings.Contains(cause, "nil")
	if params.localWithoutSecret && mayMissMetadata {
		e.needsLocalSecret = true
		problem.Passes = true
		problem.Doubt = unlessLocalSecret
	}
	e.note(problem)
}

// fixFor returns the advice for an error, or "" for an error without a known fix.
func fixFor(err error) string {
	switch {
	case errors.Is(err, errNotString):
		return "set spec.goTemplate to use other types"
	case errors.Is(err, errMixedMaps):
		return "use another key"
	case errors.Is(err, errValuesObject):
		return "set it in one of the two"
	default:
		return ""
	}
}
