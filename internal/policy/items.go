package policy

import (
	"fmt"
	"maps"
	"strconv"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
)

// closure is a part of an expression with the variables that it sees.
type closure struct {
	in   *search
	expr ast.Expr
}

// item is one of a list or a map.
type item struct {
	key, value ref.Val
	ofMap      bool
	at         *place
	// from computed it, and filter let it into its list. A string does not know its place, so this leads back to it.
	from, filter closure
}

func (i item) place() *place {
	if i.at == nil && i.from.in != nil {
		return i.from.in.source(i.from.expr)
	}
	return i.at
}

// with returns the search inside one iteration of a loop.
func (s *search) with(loop ast.ComprehensionExpr, one item) *search {
	inner := *s
	inner.depth++
	one.at = one.place()
	if one.at.inObject() || (one.at != nil && !s.subject.inObject()) {
		inner.subject = one.at
	} else if text, isString := one.value.(types.String); isString {
		inner.items += strconv.Quote(string(text))
	}

	inner.locals = make(map[string]item, len(s.locals)+1)
	maps.Copy(inner.locals, s.locals)
	inner.locals[loop.IterVar()] = one
	if loop.HasIterVar2() {
		inner.locals[loop.IterVar2()] = one
	}
	if loop.HasIterVar2() || one.ofMap {
		inner.locals[loop.IterVar()] = item{value: one.key, at: one.at}
	}

	return &inner
}

// definition returns the expression behind a variable of the policy or of a loop; nil where there is none.
func (s *search) definition(name string) (*search, ast.Expr) {
	if v := s.policy.variables[name]; v != nil {
		return s.in(v), v.ast.NativeRep().Expr()
	}
	return s.locals[name].from.in, s.locals[name].from.expr
}

// elements returns the items of a list or a map, with where they come from.
func (s *search) elements(e ast.Expr) []item {
	value := s.value(e)
	out := itemsOf(value)
	if len(out) == 0 || placeOf(value) != nil {
		return out
	}
	if traced := s.trace(e); len(traced) == len(out) {
		for i, t := range traced {
			out[i].from, out[i].filter = t.from, t.filter
			if out[i].at == nil {
				out[i].at = t.at
			}
		}
	}

	return out
}

func itemsOf(value ref.Val) []item {
	at := placeOf(value)
	var out []item
	switch v := value.(type) {
	case traits.Mapper:
		for keys := v.Iterator(); keys.HasNext() == types.True; {
			if key := keys.Next(); !types.IsUnknown(key) {
				out = append(out, item{key: key, value: v.Get(key), ofMap: true, at: at.below(fmt.Sprint(key.Value()))})
			}
		}
	case traits.Lister:
		for i, all := 0, v.Iterator(); all.HasNext() == types.True; i++ {
			one := item{key: types.Int(i), value: all.Next(), at: at.below(strconv.Itoa(i))}
			if own := placeOf(one.value); own != nil {
				one.at = own // A filtered list has other indexes.
			}
			out = append(out, one)
		}
	}

	return out
}

// trace returns where the items of a computed list come from, in order.
func (s *search) trace(e ast.Expr) []item {
	var out []item
	switch e.Kind() {
	case ast.IdentKind:
		if in, definition := s.definition(e.AsIdent()); in != nil {
			return in.elements(definition)
		}
	case ast.ComprehensionKind:
		return s.traceLoop(e.AsComprehension())
	case ast.CallKind:
		return s.traceCall(e.AsCall())
	case ast.ListKind:
		for _, element := range e.AsList().Elements() {
			out = append(out, item{from: closure{s, element}})
		}
	case ast.UnspecifiedExprKind, ast.LiteralKind, ast.MapKind, ast.SelectKind, ast.StructKind:
	}

	return out
}

func (s *search) traceCall(call ast.CallExpr) []item {
	var out []item
	switch args := call.Args(); call.FunctionName() {
	case operators.Add:
		return append(s.elements(args[0]), s.elements(args[1])...)
	case operators.Conditional:
		return s.elements(s.branch(args))
	case "flatten":
		for _, list := range s.elements(call.Target()) {
			if list.from.in != nil {
				out = append(out, list.from.in.elements(list.from.expr)...)
			}
		}
	}

	return out
}

// traceLoop follows filter() and map(), whose step is [condition ?] result + [item] [: result].
func (s *search) traceLoop(loop ast.ComprehensionExpr) []item {
	var condition ast.Expr
	step := loop.LoopStep().AsCall()
	if step.FunctionName() == operators.Conditional {
		condition, step = step.Args()[0], step.Args()[1].AsCall()
	}
	if step.FunctionName() != operators.Add || step.Args()[1].AsList().Size() != 1 {
		return nil
	}

	var out []item
	for _, one := range s.elements(loop.IterRange()) {
		inner := s.with(loop, one)
		if condition != nil {
			one.filter = closure{inner, condition}
		}
		if condition == nil || inner.value(condition) == types.True {
			out = append(out, item{from: closure{inner, step.Args()[1].AsList().Elements()[0]}, filter: one.filter})
		}
	}

	return out
}
