package policy

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// Reviewer checks policies when they are written: against their definition, and each expression by compiling it. It is safe for concurrent
// use.
type Reviewer struct {
	definitions *definition.Set
	compiler    *Compiler
}

// NewReviewer returns a reviewer of policies.
func NewReviewer() (*Reviewer, error) {
	files, err := crd.Policies()
	if err != nil {
		return nil, fmt.Errorf("read the ReleasePolicy CRD: %w", err)
	}
	set, err := definition.New(files...)
	if err != nil {
		return nil, fmt.Errorf("read the ReleasePolicy CRD: %w", err)
	}
	return &Reviewer{definitions: set, compiler: NewCompiler()}, nil
}

// Handles reports whether it knows a kind.
func (r *Reviewer) Handles(gvk schema.GroupVersionKind) bool { return r.definitions.Knows(gvk) }

// Unknown returns the fields that the definition does not have. The API server answers those itself; an offline check has to.
func (r *Reviewer) Unknown(u *unstructured.Unstructured) []finding.Fault {
	return r.definitions.Unknown(u)
}

// Verdict checks a policy in front of what is stored, nil for a new one. An expression that the stored policy has as well only warns.
func (r *Reviewer) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	v := finding.Verdict{Faults: r.definitions.Check(ctx, next, stored)}
	if err := ctx.Err(); err != nil {
		return finding.Verdict{}, fmt.Errorf("check %s %s: %w", next.GetKind(), next.GetName(), err)
	}
	own, err := r.expressions(next)
	if err != nil {
		return finding.Verdict{}, err
	}
	if stored != nil && len(own.Faults) > 0 {
		before, err := r.expressions(stored)
		if err != nil {
			return finding.Verdict{}, err
		}
		own = finding.Ratchet(before, own)
	}
	v.Add(own.Faults...)
	return v.Sorted(), nil
}

// expressions returns the faults of the expressions of a policy. One that cannot be read is refused by the definition.
func (r *Reviewer) expressions(u *unstructured.Unstructured) (finding.Verdict, error) {
	p := &v1alpha1.ReleasePolicy{}
	if unreadable := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, p); unreadable != nil {
		return finding.Verdict{}, nil //nolint:nilerr // the definition says so
	}
	faults, err := r.compiler.Check(p)
	return finding.Verdict{Faults: faults}, err
}
