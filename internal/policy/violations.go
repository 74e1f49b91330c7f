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

// maxOffenders limits the number of offending values that are reported for one rule.
const maxOffenders = 1000

// violations reports a rule that evaluates to false. It returns a copy of base for each offending value, such as each
// container with a forbidden image, or a single violation if no value can be blamed.
func (r *review) violations(ctx context.Context, broken rule, s scope, base Violation) []Violation {
	if message, ok := r.evaluateMessage(ctx, s.policy, broken); ok {
		base.Message = message
	}

	offences := r.findOffences(&s, broken)

	var visible map[string]bool
	if r.Reader.Hidden != nil {
		visible = r.findVisibleOffences(ctx, s.policy, broken)
	}

	violations := r.reportOffences(&s, base, offences, visible)
	if len(violations) == 0 {
		return []Violation{base}
	}
	return violations
}

// failures reports a rule whose evaluation ends in an error, unless the policy's failurePolicy is Ignore. If the error
// occurs in a loop, as for a container without an image, each affected item gets its own violation.
func (r *review) failures(failed rule, s scope, base Violation, err error) []Violation {
	// A rule that has run out of cost or time is not searched.
	if s.policy.spec.FailurePolicy != v1alpha1.Ignore && !s.atLimit(err) {
		offences := r.findOffences(&s, failed)
		concernsLoopItem := slices.ContainsFunc(offences, func(o offence) bool { return o.subject != nil })
		if concernsLoopItem {
			return r.reportOffences(&s, base, offences, nil)
		}
	}

	base.Truncated = s.atLimit(err)
	return s.policy.failed(base, failed.field, err)
}

// evaluateMessage runs a rule's messageExpression, with secrets masked. Like the API server, it ignores an expression
// that fails or gives an unusable text, so that the rule's fixed message applies.
func (r *review) evaluateMessage(ctx context.Context, policy *Policy, broken rule) (message string, ok bool) {
	if broken.text == nil {
		return "", false
	}

	readerView := r.asReader()
	readerView.shown = r.Reader.Shown
	readerScope := r.scope(ctx, policy, readerView)

	result, err := readerScope.eval(broken.text.program, readerScope)
	if err != nil || !fits(result) {
		return "", false
	}
	return strings.TrimSpace(string(result.(types.String))), true
}

// findVisibleOffences repeats the search without the values that the user may be unable to read, and returns the keys
// of the offences that remain. The details of any other offence could reveal a hidden value.
func (r *review) findVisibleOffences(ctx context.Context, policy *Policy, broken rule) map[string]bool {
	readerScope := r.scope(ctx, policy, r.asReader())
	holds, known, err := readerScope.truth(broken.expression)
	if err != nil || !known || holds {
		return nil
	}

	visible := map[string]bool{}
	for _, o := range r.findOffences(readerScope, broken) {
		visible[o.key()] = true
	}
	return visible
}

// findOffences returns the distinct reasons why a rule is false or fails. It sets s.truncated if there may be more.
// It also switches s to the cost budget for explanations, so that a long search does not use up the rules' budget.
func (r *review) findOffences(s *scope, broken rule) []offence {
	s.budget = &r.texts
	ruleSearch := &search{scope: s, expression: broken.expression, programs: map[int64]cel.Program{}}

	var offences []offence
	seen := map[string]bool{}
	for _, o := range ruleSearch.explain(broken.ast.NativeRep().Expr(), false) {
		if key := o.key(); !seen[key] {
			seen[key] = true
			offences = append(offences, o)
		}
	}

	if len(offences) > maxOffenders {
		s.truncated = true
		return offences[:maxOffenders]
	}
	return offences
}

// reportOffences returns a copy of base for each offence. visible holds the result of findVisibleOffences, if any.
func (r *review) reportOffences(s *scope, base Violation, offences []offence, visible map[string]bool) []Violation {
	violations := make([]Violation, 0, len(offences))
	for _, o := range offences {
		violation := base
		violation.Cause = r.cause(s, o)
		violation.Hidden = r.Reader.Hidden != nil && !visible[o.key()]

		if o.err != nil {
			violations = append(violations, s.policy.failed(violation, violation.Rule, o.err)...)
		} else {
			violations = append(violations, violation)
		}
	}

	// One more violation stands for all offences that the search did not reach.
	if s.truncated {
		base.Truncated = true
		violations = append(violations, base)
	}
	return violations
}

// key identifies an offence among the offences of one rule.
func (o offence) key() string {
	return fmt.Sprint(o.at, o.items)
}
