package definition

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Reviewer is the admission check for custom resources that render no chart, such as the Harbor kinds. It validates
// a resource against its CRD, and against rules that a CRD cannot express. It is safe for concurrent use.
type Reviewer struct {
	// Set holds the compiled CRDs of the kinds to review.
	*Set
	// Rules checks the constraints that the CRD cannot express. It is required.
	Rules func(*unstructured.Unstructured) ([]finding.Fault, error)
	// Changes checks an update by comparing the stored resource with the new resource. It is optional.
	Changes func(stored, updated *unstructured.Unstructured) []finding.Fault
	// Remedy returns advice for a field that the CRD refuses, or "" if it has no advice. It is optional.
	Remedy func(resource *unstructured.Unstructured, field string) string
}

// Load reads the CRDs that are embedded in the program and compiles them into a Set.
func Load(readCRDs func() ([][]byte, error)) (*Set, error) {
	files, err := readCRDs()
	if err != nil {
		return nil, fmt.Errorf("read the CRDs: %w", err)
	}
	return New(files...)
}

// Handles reports whether the reviewer has the CRD of a kind.
func (r *Reviewer) Handles(gvk schema.GroupVersionKind) bool {
	return r.Knows(gvk)
}

// Verdict returns all findings about a resource. On an update, stored is the previous state; on a create, it is nil.
// If Rules fails, its error is returned together with the findings of the other checks.
func (r *Reviewer) Verdict(ctx context.Context, resource, stored *unstructured.Unstructured) (finding.Verdict, error) {
	schemaFaults := r.Check(ctx, resource, stored)
	// Check returns an incomplete list if the context ends.
	if err := ctx.Err(); err != nil {
		return finding.Verdict{}, fmt.Errorf("check %s %s: %w", resource.GetKind(), resource.GetName(), err)
	}
	r.addRemedies(resource, schemaFaults)

	ruleFaults, rulesErr := r.checkRules(resource, stored)

	var changeFaults []finding.Fault
	if stored != nil && r.Changes != nil {
		changeFaults = r.Changes(stored, resource)
	}

	faults := slices.Concat(schemaFaults, ruleFaults, changeFaults, Recreation(resource.GetAnnotations()))
	return finding.Verdict{Faults: faults}.Sorted(), rulesErr
}

// addRemedies adds advice to each fault that has none yet.
func (r *Reviewer) addRemedies(resource *unstructured.Unstructured, faults []finding.Fault) {
	if r.Remedy == nil {
		return
	}
	for i, fault := range faults {
		if fault.RemedyText() == "" {
			faults[i].Remedy = r.Remedy(resource, fault.Field)
		}
	}
}

// checkRules runs Rules with ratcheting: an error that the stored resource already has becomes a warning, so that it
// does not block an unrelated update.
func (r *Reviewer) checkRules(resource, stored *unstructured.Unstructured) ([]finding.Fault, error) {
	faults, err := r.Rules(resource)
	if err != nil {
		return faults, err
	}
	if stored == nil || !finding.Refused(faults) {
		return faults, nil
	}

	storedFaults, err := r.Rules(stored)
	return finding.Ratchet(storedFaults, faults), err
}
