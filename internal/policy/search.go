package policy

import (
	"slices"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/overloads"
	"github.com/google/cel-go/common/types"
)

// search finds the offenders of a rule. CEL returns only false, so the search follows the
// expression down to each part that decided it, through every item of its loops, and from there to
// the value that the part reads.
type search struct {
	*scope
	position

	expression *expression
	// locals are the variables of the loops around the part.
	locals map[string]item
	// programs are those of the parts that were evaluated.
	programs map[int64]cel.Program
}

// position is where in the loops of an expression a part is evaluated.
type position struct {
	// depth counts the loops around it.
	depth int
	// subject is the innermost item that has a place; an item of a rendered object wins over any other.
	subject *place
	// items spells the items that have no place, such as those of a literal list.
	items string
}

// offence is one reason why an expression has its result.
type offence struct {
	position

	at *place
	// err is set where the part cannot be evaluated.
	err error
}

// in searches the expression of a variable.
func (s *search) in(v *expression) *search {
	return &search{scope: s.scope, position: s.position, expression: v, programs: map[int64]cel.Program{}}
}

// offences returns why a part has the result is, or fails; nothing if it has the other result or an unknown one.
func (s *search) offences(e ast.Expr, is bool) []offence {
	o := offence{position: s.position}
	value := s.value(e)
	if failure, failed := value.(*types.Err); failed {
		o.err = failure
	} else if value != types.Bool(is) {
		return nil
	}
	if found := s.descend(e, is); len(found) > 0 {
		return found
	}

	// A join or a constant reads nothing of the item that it rejects.
	o.at = s.source(e)
	if o.at == nil || (s.subject.inObject() && !o.at.inObject()) {
		o.at = s.subject
	}

	return []offence{o}
}

func (s *search) descend(e ast.Expr, is bool) []offence {
	switch e.Kind() {
	case ast.CallKind:
		return s.call(e.AsCall(), is)
	case ast.ComprehensionKind:
		return s.loop(e.AsComprehension(), is)
	case ast.IdentKind:
		if in, definition := s.definition(e.AsIdent()); in != nil {
			return in.offences(definition, is)
		}
	case ast.UnspecifiedExprKind, ast.ListKind, ast.LiteralKind, ast.MapKind, ast.SelectKind, ast.StructKind:
	}
	return nil
}

func (s *search) call(call ast.CallExpr, is bool) []offence {
	args := call.Args()
	switch name := call.FunctionName(); name {
	case operators.LogicalAnd, operators.LogicalOr:
		if is == (name == operators.LogicalOr) {
			return s.each(args, is)
		}
		return s.likeliest(args, is)
	case operators.LogicalNot:
		return s.offences(args[0], !is)
	case operators.Conditional:
		return slices.DeleteFunc(s.offences(s.branch(args), is), func(o offence) bool { return o.at == nil })
	case operators.Equals, operators.NotEquals:
		if constant, isBool := args[1].AsLiteral().(types.Bool); isBool {
			return s.offences(args[0], is == (bool(constant) == (name == operators.Equals)))
		}
	}

	if list := overlongList(call, is); list != nil && placeOf(s.value(list)) == nil {
		return s.members(list)
	}

	return nil
}

// branch returns the branch that a conditional takes.
func (s *search) branch(args []ast.Expr) ast.Expr {
	if s.value(args[0]) == types.True {
		return args[1]
	}
	return args[2]
}

// each is for operands of which one is enough, as in a false a && b: all of them offend.
func (s *search) each(args []ast.Expr, is bool) []offence {
	out := make([]offence, 0, len(args))
	for _, arg := range args {
		guarded := len(out) > 0 // In has(a.b) && a.b.c, the failure of the second says nothing new.
		out = append(out, slices.DeleteFunc(s.offences(arg, is), func(o offence) bool {
			return guarded && o.err != nil && o.depth == s.depth
		})...)
	}
	return out
}

// likeliest is for operands that decide only together, as in a false a || b. One is the
// requirement, the others guard it.
func (s *search) likeliest(args []ast.Expr, is bool) []offence {
	var best []offence
	for _, arg := range args {
		found := s.offences(arg, is)
		if len(found) == 0 {
			continue
		}
		if !slices.ContainsFunc(found, func(o offence) bool { return o.err == nil }) {
			return found
		}
		if best == nil || slices.Compare(found[0].rank(), best[0].rank()) > 0 {
			best = found
		}
	}

	return best
}

// rank prefers a loop, then a field that does not merely identify its object, then one of the
// current item, then the deeper one.
func (o offence) rank() []int {
	switch {
	case o.at == nil:
		return nil
	case !o.at.inObject():
		return []int{o.depth}
	case slices.Contains([]string{"kind", "apiVersion", "name", "namespace"}, o.at.path[len(o.at.path)-1]):
		return []int{o.depth, 0}
	case !o.subject.contains(o.at):
		return []int{o.depth, 1}
	}
	return []int{o.depth, 1, len(o.at.path)}
}

// loop returns the offences of every item that makes all() false or exists() true.
func (s *search) loop(loop ast.ComprehensionExpr, is bool) []offence {
	predicate, decisive := quantifier(loop)
	if predicate == nil {
		return nil
	}
	items := s.elements(loop.IterRange())
	if decisive != is {
		return s.unmatched(loop, predicate, items, is)
	}
	out := make([]offence, 0, len(items))
	for _, one := range items {
		out = append(out, s.with(loop, one).offences(predicate, is)...)
	}
	return out
}

// unmatched is for a loop in which no item decides. In allowed.exists(r, c.image.startsWith(r)) the
// image offends, not the list.
func (s *search) unmatched(loop ast.ComprehensionExpr, predicate ast.Expr, items []item, is bool) []offence {
	if len(items) == 0 || s.subject.contains(items[0].place()) ||
		(items[0].place().inObject() && len(items[0].place().path) == 1) {
		return nil
	}
	inner := s.with(loop, items[0])
	inner.position = s.position
	return slices.DeleteFunc(inner.offences(predicate, is), func(o offence) bool {
		return o.at == nil || items[0].place().contains(o.at)
	})
}

// quantifier returns the predicate of all() or exists(), and the result of it that ends the loop; nil for another loop.
func quantifier(loop ast.ComprehensionExpr) (predicate ast.Expr, decisive bool) {
	step := loop.LoopStep().AsCall()
	if name := step.FunctionName(); name == operators.LogicalAnd || name == operators.LogicalOr {
		return step.Args()[1], name == operators.LogicalOr
	}
	return nil, false
}

// overlongList returns the list of a comparison that has the result is because the list has too many items, as in
// objects.filter(...).size() == 0; nil for any other call.
func overlongList(call ast.CallExpr, is bool) ast.Expr {
	short := []string{operators.Equals, operators.Less, operators.LessEquals}
	if is {
		short = []string{operators.NotEquals, operators.Greater, operators.GreaterEquals}
	}
	if !slices.Contains(short, call.FunctionName()) {
		return nil
	}

	left := call.Args()[0]
	right := call.Args()[1]
	switch size := left.AsCall(); {
	case right.Kind() == ast.ListKind && right.AsList().Size() == 0:
		return left
	case size.FunctionName() != overloads.Size, call.FunctionName() == short[0] && right.AsLiteral() != types.IntZero:
		return nil
	case size.IsMemberFunction():
		return size.Target()
	default:
		return size.Args()[0]
	}
}

// members returns why each item is in a computed list.
func (s *search) members(list ast.Expr) []offence {
	var out []offence
	for _, one := range s.elements(list) {
		if one.filter.in != nil {
			out = append(out, one.filter.in.offences(one.filter.expr, true)...)
		} else if at := one.place(); at != nil {
			out = append(out, offence{position: s.position, at: at})
		}
	}
	return out
}
