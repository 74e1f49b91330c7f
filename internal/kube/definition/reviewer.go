package definition

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Reviewer checks kinds that have no chart: against their CRDs, and by rules that a CRD cannot
// express. It is safe for concurrent use.
type Reviewer struct {
	*Set
	Rules func(*unstructured.Unstructured) ([]finding.Fault, error)
	// Changes returns what only the difference between two revisions of a resource shows. It may be nil.
	Changes func(stored, next *unstructured.Unstructured) []finding.Fault
	// Remedy returns advice for a field that the CRD refuses, empty for none. It may be nil.
	Remedy func(u *unstructured.Unstructured, field string) string
}

// Load is New for CRDs that are built into the program.
func Load(crds func() ([][]byte, error)) (*Set, error) {
	files, err := crds()
	if err != nil {
		return nil, fmt.Errorf("read the CRDs: %w", err)
	}
	return New(files...)
}

// Handles reports whether it knows a kind.
func (r *Reviewer) Handles(gvk schema.GroupVersionKind) bool { return r.Knows(gvk) }

// Verdict checks a resource. Stored is nil for a new one; an error that it has too becomes a warning.
func (r *Reviewer) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	defined := r.Check(ctx, next, stored)
	if err := ctx.Err(); err != nil {
		return finding.Verdict{}, fmt.Errorf("check %s %s: %w", next.GetKind(), next.GetName(), err)
	}

	for i, fault := range defined {
		if r.Remedy != nil && fault.RemedyText() == "" {
			defined[i].Remedy = r.Remedy(next, fault.Field)
		}
	}

	ruled, err := r.Rules(next)
	if err == nil && stored != nil && finding.Refused(ruled) {
		var before []finding.Fault
		before, err = r.Rules(stored)
		ruled = finding.Ratchet(before, ruled)
	}
	if stored != nil && r.Changes != nil {
		ruled = append(ruled, r.Changes(stored, next)...)
	}

	return finding.Verdict{Faults: slices.Concat(defined, ruled, Recreation(next.GetAnnotations()))}.Sorted(), err
}
