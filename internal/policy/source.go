package policy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// source returns where the value of an expression comes from: of a calculation, its first operand that has a place.
func (s *search) source(e ast.Expr) *place {
	if s.expression.ast.NativeRep().GetType(e.ID()).Kind() != types.BoolKind {
		if own := placeOf(s.value(e)); own != nil {
			return own
		}
	}
	switch e.Kind() {
	case ast.IdentKind:
		if l, ok := s.locals[e.AsIdent()]; ok {
			return l.place()
		}
		if v := s.policy.variables[e.AsIdent()]; v != nil {
			return s.in(v).source(v.ast.NativeRep().Expr())
		}
	case ast.SelectKind:
		return s.member(e.AsSelect().Operand(), e.AsSelect().FieldName())
	case ast.CallKind:
		return s.operand(e.AsCall())
	case ast.ComprehensionKind:
		return s.source(e.AsComprehension().IterRange())
	case ast.ListKind:
		return s.first(e.AsList().Elements())
	case ast.UnspecifiedExprKind, ast.LiteralKind, ast.MapKind, ast.StructKind:
	}
	return nil
}

func (s *search) operand(call ast.CallExpr) *place {
	args := call.Args()
	if call.IsMemberFunction() {
		args = append([]ast.Expr{call.Target()}, args...)
	}
	switch call.FunctionName() {
	case operators.Conditional:
		return s.first([]ast.Expr{s.branch(args), args[0]})
	case operators.In:
		if key, isKey := s.value(args[0]).(types.String); isKey && s.source(args[0]) == nil {
			if in, isMap := s.value(args[1]).(mapNode); isMap {
				return placeOf(in).below(string(key))
			}
		}
	case operators.Index, operators.OptIndex, operators.OptSelect:
		if key := s.value(args[1]); !types.IsUnknownOrError(key) {
			return s.member(args[0], fmt.Sprint(key.Value()))
		}
	}
	return s.first(args)
}

// first prefers an operand inside the current item of a loop: in allowed.contains(c.image), the image is what offends.
func (s *search) first(of []ast.Expr) *place {
	var first *place
	for _, e := range of {
		found := s.source(e)
		if found != nil && (s.subject == nil || s.subject.contains(found)) {
			return found
		}
		first = cmp.Or(first, found)
	}
	return first
}

// member returns the place of a key, or that of what it should be in.
func (s *search) member(of ast.Expr, key string) *place {
	if at := placeOf(s.value(of)); at != nil {
		return at.below(key)
	}
	return s.source(of)
}

func placeOf(v ref.Val) *place {
	if optional, ok := v.(*types.Optional); ok && optional.HasValue() {
		v = optional.GetValue()
	}
	switch n := v.(type) {
	case mapNode:
		return &place{n.root, n.at}
	case listNode:
		return &place{n.root, n.at}
	}
	return nil
}

func (p *place) below(key string) *place {
	if p == nil {
		return nil
	}
	return &place{p.variable, append(append(values.Path{}, p.path...), key)}
}

func (p *place) contains(other *place) bool {
	return p != nil && other != nil && p.variable == other.variable && len(p.path) <= len(other.path) && slices.Equal(p.path, other.path[:len(p.path)])
}

// inObject reports whether the place is in one rendered object.
func (p *place) inObject() bool { return p != nil && p.variable == varObjects && len(p.path) > 0 }

// ResolveName returns the variables of the loops before all others.
func (s *search) ResolveName(name string) (any, bool) {
	if l, ok := s.locals[name]; ok {
		return l.value, true
	}
	return s.scope.ResolveName(name)
}

var _ interpreter.Activation = (*search)(nil)

// value evaluates a part of the expression. An error is a CEL value, and an unknown where a limit is reached.
func (s *search) value(e ast.Expr) ref.Val {
	program, made := s.programs[e.ID()]
	if !made {
		program = s.part(e)
		s.programs[e.ID()] = program
	}
	if program == nil {
		return unknownVal("")
	}
	v, err := s.eval(program, s)
	switch {
	case err != nil && s.atLimit(err):
		s.truncated = true
		return unknownVal("")
	case err != nil:
		return types.WrapErr(err)
	}
	return v
}

// part makes a program of a part of the expression.
func (s *search) part(e ast.Expr) cel.Program {
	whole := s.expression.ast.NativeRep()
	checked, err := ast.ToProto(ast.NewCheckedAST(ast.NewAST(e, whole.SourceInfo()), whole.TypeMap(), whole.ReferenceMap()))
	if err != nil {
		return nil
	}
	program, err := s.expression.env.Program(cel.CheckedExprToAst(checked), cel.InterruptCheckFrequency(celconfig.CheckFrequency))
	if err != nil {
		return nil
	}
	return program
}
