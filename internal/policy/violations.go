package policy

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

// maxOffenders is how many offenders of one rule are listed.
const maxOffenders = 1000

// offences searches a rule that is false or fails, on the budget for explanations.
func (r *review) offences(s *scope, of rule) []offence {
	s.budget = &r.texts
	found := (&search{
		scope:      s,
		expression: of.expression,
		programs:   map[int64]cel.Program{},
	}).offences(of.ast.NativeRep().Expr(), false)
	seen := map[string]bool{}
	found = slices.DeleteFunc(found, func(o offence) bool {
		repeated := seen[o.key()]
		seen[o.key()] = true
		return repeated
	})
	s.truncated = s.truncated || len(found) > maxOffenders
	return found[:min(len(found), maxOffenders)]
}

func (o offence) key() string { return fmt.Sprint(o.at, o.items) }

// violations returns one for each offender of a false rule. One that offends only with what the
// reader cannot see is hidden.
func (r *review) violations(ctx context.Context, broken rule, s scope, v Violation) []Violation {
	if broken.text != nil {
		as := r.asReader()
		as.shown = r.Reader.Shown
		reader := r.scope(ctx, s.policy, as)
		if text, err := reader.eval(broken.text.program, reader); err == nil && fits(text) {
			v.Message = strings.TrimSpace(string(text.(types.String)))
		}
	}

	found := r.offences(&s, broken)
	visible := map[string]bool{}
	if r.Reader.Hidden != nil {
		reader := r.scope(ctx, s.policy, r.asReader())
		if is, known, err := reader.truth(broken.expression); !is && known && err == nil {
			for _, o := range r.offences(reader, broken) {
				visible[o.key()] = true
			}
		}
	}
	if out := r.perOffender(&s, v, found, visible); len(out) > 0 {
		return out
	}

	return []Violation{v}
}

// failures returns a violation for each item that a rule cannot be evaluated for, or one for the whole rule.
func (r *review) failures(failed rule, s scope, v Violation, err error) []Violation {
	if s.policy.spec.FailurePolicy != v1alpha1.Ignore && !s.atLimit(err) {
		found := r.offences(&s, failed)
		if slices.ContainsFunc(found, func(o offence) bool { return o.subject != nil }) {
			return r.perOffender(&s, v, found, nil)
		}
	}
	v.Truncated = s.atLimit(err)
	return s.policy.failed(v, failed.field, err)
}

func (r *review) perOffender(s *scope, of Violation, found []offence, visible map[string]bool) []Violation {
	out := make([]Violation, 0, len(found))
	for _, o := range found {
		v := of
		v.Cause, v.Hidden = r.cause(s, o), r.Reader.Hidden != nil && !visible[o.key()]
		if o.err != nil {
			out = append(out, s.policy.failed(v, v.Rule, o.err)...)
		} else {
			out = append(out, v)
		}
	}

	if s.truncated {
		of.Truncated = true
		out = append(out, of)
	}

	return out
}
