package policy

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// Set are the policies that may be about the resources of one namespace.
type Set struct {
	// Policies are all there are, in the order of their names.
	Policies []*Policy
	// Namespace is the content of the namespace; nil where nothing is known of it.
	Namespace map[string]any
	// Turns share the processors between namespaces, so that slow rules for one hold up no other; nil lets everything run at once.
	Turns *turns.Queue
}

// NeedNamespace reports whether any policy looks at the namespace of a resource.
func NeedNamespace(policies []*Policy) bool {
	return slices.ContainsFunc(policies, func(p *Policy) bool { return p.match.namespaces != nil || p.reads(varNamespace) })
}

// NeedsObjects reports whether the policy looks at rendered objects.
func (p *Policy) NeedsObjects() bool { return p.reads(varObjects) }

func (p *Policy) reads(variable string) bool {
	reads := func(e *expression) bool { return e != nil && e.reads[variable] }
	return slices.ContainsFunc(p.conditions, reads) || slices.ContainsFunc(p.rules, func(r rule) bool { return reads(r.expression) || reads(r.text) })
}

// For returns the policies that are about a resource, or may be.
func (s Set) For(o Target) Set {
	s.Policies = slices.DeleteFunc(slices.Clone(s.Policies), func(p *Policy) bool {
		match, _ := p.match.about(o, s.Namespace)
		return !match
	})
	return s
}

// Identity tells two sets apart.
func (s Set) Identity() string { return strings.Join(s.Identities(), ",") }

// Identities names each policy with what tells its states apart.
func (s Set) Identities() []string {
	all := make([]string, 0, len(s.Policies))
	for _, p := range s.Policies {
		all = append(all, p.Name+"@"+p.Identity)
	}
	return all
}

// Evaluate returns a violation for each offender of every rule that a resource breaks, or may break, in the order of the policies. The error says that there was no time
// for it.
func (s Set) Evaluate(ctx context.Context, in Input) ([]Violation, error) {
	if len(s.Policies) == 0 {
		return nil, nil
	}
	limit := maxOfflineTime
	if s.Turns != nil {
		limit = maxReviewTime
		slot, err := s.Turns.Take(ctx, in.Object.GetNamespace(), turns.Urgent)
		if err != nil {
			return nil, fmt.Errorf("evaluate the policies: %w", err)
		}
		defer slot.Release()
	}
	r := &review{Input: in, namespace: s.Namespace, rules: budget{maxReviewCost}, texts: budget{maxReviewCost}}
	limited, cancel := context.WithTimeoutCause(ctx, limit, errTime)
	defer cancel()
	var out []Violation
	for _, p := range s.Policies {
		out = append(out, r.evaluate(limited, p)...)
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("evaluate the policies: %w", err)
	}
	return out, nil
}

// Cache compiles each policy once. It is safe for concurrent use.
type Cache struct {
	compiler *Compiler

	mu    sync.Mutex
	known map[string]*Policy
}

// NewCache returns a cache without policies.
func NewCache() *Cache { return &Cache{compiler: NewCompiler()} }

// Compile returns the policies in the order of their names, and forgets all others.
func (c *Cache) Compile(stored []v1alpha1.ReleasePolicy) ([]*Policy, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	known, out := make(map[string]*Policy, len(stored)), make([]*Policy, 0, len(stored))
	for i := range stored {
		key := fmt.Sprintf("%s/%s/%d", stored[i].Name, stored[i].UID, stored[i].Generation)
		p := c.known[key]
		if p == nil {
			var err error
			if p, err = c.compiler.Compile(&stored[i]); err != nil {
				return nil, fmt.Errorf("compile ReleasePolicy %s: %w", stored[i].Name, err)
			}
		}
		known[key] = p
		out = append(out, p)
	}
	c.known = known
	slices.SortFunc(out, func(a, b *Policy) int { return strings.Compare(a.Name, b.Name) })
	return out, nil
}
