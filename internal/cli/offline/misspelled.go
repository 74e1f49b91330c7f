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

// dropFaultsCausedByTypos makes a misspelled field count as one mistake. For example, "paswordSecretRef" is
// reported as an unknown field, but "passwordSecretRef" is not also reported as missing.
//
// It reviews a copy of the resource with the typos corrected, and drops the faults that disappear.
func dropFaultsCausedByTypos(
	ctx context.Context,
	reviewer *admit.Reviewer,
	req lint.Request,
	faults []finding.Fault,
) ([]finding.Fault, error) {
	if len(faults) == 1 || !slices.ContainsFunc(faults, isTypo) {
		return faults, nil
	}

	corrected, err := reviewer.Review(ctx, admit.Request{
		New:      correctTypos(req.Object, faults),
		Strict:   true,
		NoRender: req.NoRender || req.Survey,
	})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}

	// If the copy was not rendered, a fault from the render disappears without having been fixed.
	rechecked := faults
	if corrected.Plan.Rendered == nil {
		rechecked, err = faultsCheckableWithoutRender(ctx, reviewer, req.Object, faults)
		if err != nil {
			return nil, err
		}
	}

	remaining := make([]finding.Fault, 0, len(faults))
	for _, fault := range faults {
		isFixed := containsFault(rechecked, fault) && !containsFault(corrected.Verdict.Faults, fault)
		if !isFixed || fault.Code == finding.FieldUnknown {
			remaining = append(remaining, fault)
		}
	}
	return remaining, nil
}

// faultsCheckableWithoutRender returns the faults that can be shown to be fixed without a render. These are the faults
// that a review finds without rendering, and the faults at the fields that the typos stand for.
func faultsCheckableWithoutRender(
	ctx context.Context,
	reviewer *admit.Reviewer,
	resource *unstructured.Unstructured,
	faults []finding.Fault,
) ([]finding.Fault, error) {
	review, err := reviewer.Review(ctx, admit.Request{New: resource, Strict: true, NoRender: true})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}

	intendedFields := map[string]bool{}
	for _, fault := range faults {
		if isTypo(fault) {
			intendedFields[intendedField(fault)] = true
		}
	}

	checkable := review.Verdict.Faults
	for _, fault := range faults {
		if intendedFields[fault.Field] {
			checkable = append(checkable, fault)
		}
	}
	return checkable, nil
}

// correctTypos returns a copy of a resource in which the misspelled fields have their suggested names.
func correctTypos(resource *unstructured.Unstructured, faults []finding.Fault) *unstructured.Unstructured {
	corrected := resource.DeepCopy()
	for _, fault := range faults {
		if isTypo(fault) {
			renameField(corrected.Object, fault.Field, fault.Suggestion)
		}
	}
	return corrected
}

// renameField changes the last key of a dotted field path. It does nothing if the new key already has a value.
func renameField(root map[string]any, field, newKey string) {
	path := values.PathOf(root, field)
	if len(path) == 0 {
		return
	}

	parentPath := path[:len(path)-1]
	parent, isMap := values.At(root, parentPath...).(map[string]any)
	if !isMap || parent[newKey] != nil {
		return
	}

	oldKey := path[len(path)-1]
	parent[newKey] = parent[oldKey]
	delete(parent, oldKey)
}

// isTypo reports whether a fault is about an unknown field whose name is close to a known one.
func isTypo(fault finding.Fault) bool {
	return fault.Code == finding.FieldUnknown && fault.Suggestion != ""
}

// intendedField returns the field that a typo stands for, such as "spec.hostname" for "spec.hostName".
func intendedField(typo finding.Fault) string {
	lastKeyStart := strings.LastIndex(typo.Field, ".") + 1
	return typo.Field[:lastKeyStart] + typo.Suggestion
}

// containsFault reports whether a list has a fault with the same code and field.
func containsFault(faults []finding.Fault, wanted finding.Fault) bool {
	return slices.ContainsFunc(faults, func(fault finding.Fault) bool {
		return fault.Code == wanted.Code && fault.Field == wanted.Field
	})
}
