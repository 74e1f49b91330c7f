//go:build bridge

package offline

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// withoutConsequences drops the findings that go away once the misspelled fields have their
// suggested names, such as the absence of the field that was meant.
func withoutConsequences(
	ctx context.Context,
	reviewer *admit.Reviewer,
	req lint.Request,
	faults []finding.Fault,
) ([]finding.Fault, error) {
	corrected := withSuggestedNames(req.Object, faults)
	if corrected == nil || len(faults) == 1 {
		return faults, nil
	}

	review, err := reviewer.Review(ctx, admit.Request{
		New:      corrected,
		Strict:   true,
		NoRender: req.NoRender || req.Survey,
	})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}

	refutable := faults
	if review.Plan.Rendered == nil {
		refutable, err = refutableWithoutRender(ctx, reviewer, req.Object, faults)
		if err != nil {
			return nil, err
		}
	}

	return slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		same := func(other finding.Fault) bool { return other.Code == f.Code && other.Field == f.Field }
		return f.Code != finding.FieldUnknown && slices.ContainsFunc(refutable, same) &&
			!slices.ContainsFunc(review.Verdict.Faults, same)
	}), nil
}

// refutableWithoutRender returns the findings that need no render, and those at a field that was
// meant. Of any other, a corrected copy that does not render says nothing.
func refutableWithoutRender(
	ctx context.Context,
	reviewer *admit.Reviewer,
	u *unstructured.Unstructured,
	faults []finding.Fault,
) ([]finding.Fault, error) {
	review, err := reviewer.Review(ctx, admit.Request{New: u, Strict: true, NoRender: true})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}

	meant := map[string]bool{}
	for _, f := range faults {
		if f.Code == finding.FieldUnknown && f.Suggestion != "" {
			parent := f.Field[:strings.LastIndex(f.Field, ".")+1]
			meant[parent+f.Suggestion] = true
		}
	}

	out := review.Verdict.Faults
	for _, f := range faults {
		if meant[f.Field] {
			out = append(out, f)
		}
	}

	return out, nil
}

// withSuggestedNames returns a copy of a resource with its misspelled fields renamed, or nil if it has none.
func withSuggestedNames(u *unstructured.Unstructured, faults []finding.Fault) *unstructured.Unstructured {
	var corrected *unstructured.Unstructured
	for _, f := range faults {
		if f.Code != finding.FieldUnknown || f.Suggestion == "" {
			continue
		}
		if corrected == nil {
			corrected = u.DeepCopy()
		}

		path := values.PathOf(corrected.Object, f.Field)
		if len(path) == 0 {
			continue
		}

		written := path[len(path)-1]
		parent, _ := values.Lookup(corrected.Object, path[:len(path)-1])
		if fields, ok := parent.(map[string]any); ok && fields[f.Suggestion] == nil {
			fields[f.Suggestion] = fields[written]
			delete(fields, written)
		}
	}

	return corrected
}
