package policy

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"
)

// scope is what the expressions of one policy see of one resource. It is for one goroutine.
type scope struct {
	policy *Policy
	roots  map[string]ref.Val
	// counted says that an answer depends on the number of keys of a map that may get more.
	counted *bool
	// evaluated are the variables of the policy that were used.
	evaluated map[string]ref.Val
	// truncated says that a search for offenders reached a limit.
	truncated bool
	budget    *budget
	ctx       context.Context //nolint:containedctx // CEL asks for variables without one, and the scope lives as long as one evaluation
}

// budget is what is left of the cost of a review.
type budget struct{ left uint64 }

var (
	errBudget = fmt.Errorf("all policies for this resource together cost more than %d", maxReviewCost)
	errCost   = fmt.Errorf("costs more than %d for this resource", maxCost)
	errTime   = errors.New("the policies for this resource take too long")
)

// ResolveName returns the value of a variable. Those of the policy are evaluated when they are first used.
func (s *scope) ResolveName(name string) (any, bool) {
	if v, found := s.roots[name]; found {
		return v, true
	}
	if v, found := s.evaluated[name]; found {
		return v, true
	}
	e := s.policy.variables[name]
	if e == nil {
		return nil, false
	}
	v, err := s.eval(e.program, s)
	if err != nil {
		v = types.WrapErr(err)
	}
	s.evaluated[name] = v
	return v, true
}

// Parent says that there are no others.
func (*scope) Parent() interpreter.Activation { return nil }

// eval evaluates a program within the budget.
func (s *scope) eval(program cel.Program, vars interpreter.Activation) (ref.Val, error) {
	if err := context.Cause(s.ctx); err != nil {
		return nil, err //nolint:wrapcheck // it is errTime, or what the caller says of its context
	}
	if s.budget.left == 0 {
		return nil, errBudget
	}
	v, details, err := program.ContextEval(s.ctx, vars)
	cost := uint64(maxCost) // An evaluation that was broken off says nothing of its cost.
	if details != nil && details.ActualCost() != nil {
		cost = *details.ActualCost()
	}
	s.budget.left -= min(s.budget.left, cost)
	if canceled, ok := errors.AsType[interpreter.EvalCancelledError](err); ok && canceled.Cause == interpreter.CostLimitExceeded {
		return nil, errCost
	}
	if errors.Is(err, errTime) {
		return nil, errTime
	}
	return v, err //nolint:wrapcheck // the text is CEL's, and its caller says of what
}

// atLimit reports whether an evaluation failed for its cost or time, not for its input.
func (s *scope) atLimit(err error) bool {
	return s.ctx.Err() != nil || errors.Is(err, errCost) || errors.Is(err, errBudget)
}

// truth evaluates an expression that is true or false. Known is false where that depends on what is not known yet.
func (s *scope) truth(e *expression) (is, known bool, err error) {
	*s.counted = false
	v, err := s.eval(e.program, s)
	switch v := v.(type) {
	case types.Bool:
		return bool(v), !*s.counted, err
	case *types.Unknown:
		return false, false, err
	}
	if err == nil {
		err = fmt.Errorf("must give true or false, not a %s", v.Type().TypeName())
	}
	return false, true, err
}
