// Package rules checks resources of the Harbor kinds at every door: against their definition, and by the few rules that a definition cannot
// say.
//
// What depends on the state of a Harbor is left to the conditions.
package rules

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// Reviewer makes the check. It is safe for concurrent use.
type Reviewer struct {
	definitions *definition.Set
}

// NewReviewer returns a reviewer of every Harbor kind.
func NewReviewer() (*Reviewer, error) {
	files, err := crd.Harbor()
	if err != nil {
		return nil, fmt.Errorf("read the CRDs of the Harbor kinds: %w", err)
	}
	set, err := definition.New(files...)
	if err != nil {
		return nil, fmt.Errorf("read the CRDs of the Harbor kinds: %w", err)
	}
	return &Reviewer{definitions: set}, nil
}

// Kinds are the kinds it knows.
func (r *Reviewer) Kinds() []schema.GroupVersionKind { return r.definitions.Kinds() }

// Resources are the kinds it knows by the names they have in URLs, for the webhooks.
func (r *Reviewer) Resources() []schema.GroupVersionResource { return r.definitions.Resources() }

// Handles reports whether it knows a kind.
func (r *Reviewer) Handles(gvk schema.GroupVersionKind) bool { return r.definitions.Knows(gvk) }

// Unknown returns the fields that the definition does not have. The API server answers those itself; an offline check has to.
func (r *Reviewer) Unknown(u *unstructured.Unstructured) []finding.Fault {
	return r.definitions.Unknown(u)
}

// Verdict checks an object in front of what is stored, nil for a new one. A fault that the stored object has too only warns.
func (r *Reviewer) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	v := finding.Verdict{Faults: r.definitions.Check(ctx, next, stored)}
	if err := ctx.Err(); err != nil {
		return finding.Verdict{}, fmt.Errorf("check %s %s: %w", next.GetKind(), next.GetName(), err)
	}
	own := check(next)
	if stored != nil {
		own = ratchet(check(stored), own)
	}
	v.Add(own...)
	return v.Sorted(), nil
}

func fault(code finding.Code, field, value, message string) finding.Fault {
	return finding.Fault{Code: code, Field: field, Value: digest(value), Message: message}
}

func digest(value string) string {
	sum := sha256.Sum256([]byte(value))
	return hex.EncodeToString(sum[:])
}
