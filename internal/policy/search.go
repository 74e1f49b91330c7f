package policy

import (
	"slices"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/overloads"
	"github.com/google/cel-go/common/types"
)

// search finds the input values that break a CEL rule. CEL itself only says that a rule such as
//
//	objects.all(o, o.spec.template.spec.containers.all(c, !c.image.endsWith(':latest')))
//
// is false. The search evaluates the parts of the rule, once for each item of its loops, until it reaches the
// smallest parts that decide the result. It then reports the values that those parts read: here, each image field
// that ends in ":latest".
type search struct {
	*scope
	position

	// expression is the rule or policy variable that is being searched.
	expression *expression
	// locals holds the variables of the enclosing loops.
	locals map[string]item
	// programs caches the compiled subexpressions by their ID in the syntax tree.
	programs map[int64]cel.Program
}

// position identifies the loop iteration in which a subexpression is evaluated.
type position struct {
	// depth is the number of enclosing loops.
	depth int
	// subject is the path of the innermost loop item that comes from the input, such as the current container.
	// An item of a rendered object takes precedence over any other item.
	subject *place
	// items joins the quoted strings that other enclosing loops are visiting, as in ['a', 'b'].all(key, ...).
	items string
}

// offence is one reason why a rule is false or cannot be evaluated.
type offence struct {
	position

	// at is the path of the offending value, or nil if it is unknown.
	at *place
	// err is set if the subexpression cannot be evaluated.
	err error
}

// explain returns the reasons why a boolean expression has the given result, or fails with an error.
// It returns nil if the expression has the opposite result or an unknown result.
func (s *search) explain(expr ast.Expr, result bool) []offence {
	var evalErr error
	value := s.value(expr)
	if failure, failed := value.(*types.Err); failed {
		evalErr = failure
	} else if value != types.Bool(result) {
		return nil
	}

	if offences := s.explainParts(expr, result); len(offences) > 0 {
		return offences
	}

	// A constant, or a search for a related object, reads no field of the item that it rejects. Blame the item itself.
	source := s.source(expr)
	isOutsideObject := s.subject.inObject() && !source.inObject()
	if source == nil || isOutsideObject {
		source = s.subject
	}
	return []offence{{position: s.position, at: source, err: evalErr}}
}

// explainParts looks for the reasons inside an expression. It returns nil if the expression cannot be taken apart.
func (s *search) explainParts(expr ast.Expr, result bool) []offence {
	switch expr.Kind() {
	case ast.CallKind:
		return s.explainCall(expr.AsCall(), result)
	case ast.ComprehensionKind:
		return s.explainLoop(expr.AsComprehension(), result)
	case ast.IdentKind:
		if definition := s.definitionOf(expr.AsIdent()); definition.isSet() {
			return definition.search.explain(definition.expr, result)
		}
	case ast.UnspecifiedExprKind, ast.ListKind, ast.LiteralKind, ast.MapKind, ast.SelectKind, ast.StructKind:
	}
	return nil
}

// explainCall handles the logical operators, comparisons with true or false, and limits on the size of a list.
func (s *search) explainCall(call ast.CallExpr, result bool) []offence {
	args := call.Args()
	operator := call.FunctionName()

	switch operator {
	case operators.LogicalAnd, operators.LogicalOr:
		if result == shortCircuitValue(operator) {
			return s.explainEachOperand(args, result)
		}
		return s.explainLikeliestOperand(args, result)

	case operators.LogicalNot:
		return s.explain(args[0], !result)

	case operators.Conditional:
		offences := s.explain(s.branch(args), result)
		return slices.DeleteFunc(offences, func(o offence) bool { return o.at == nil })

	case operators.Equals, operators.NotEquals:
		if constant, isBool := args[1].AsLiteral().(types.Bool); isBool {
			// "x == false" and "x != true" both mean "!x".
			if constant == types.False {
				result = !result
			}
			if operator == operators.NotEquals {
				result = !result
			}
			return s.explain(args[0], result)
		}
	}

	// A list from the input is reported as a whole. A computed list has no path, so its items are reported.
	if list := findOverlongList(call, result); list != nil && placeOf(s.value(list)) == nil {
		return s.explainListItems(list)
	}
	return nil
}

// explainEachOperand handles operands that each decide the result alone, as in a false "a && b".
func (s *search) explainEachOperand(operands []ast.Expr, result bool) []offence {
	offences := make([]offence, 0, len(operands))
	for _, operand := range operands {
		isDecided := len(offences) > 0
		for _, o := range s.explain(operand, result) {
			// If the first operand of "has(a.b) && a.b.c" is false, the error in the second adds nothing.
			isFollowUpError := isDecided && o.err != nil && o.depth == s.depth
			if !isFollowUpError {
				offences = append(offences, o)
			}
		}
	}
	return offences
}

// explainLikeliestOperand handles operands that decide the result only together, as in a false "a || b".
// Usually one operand is the requirement and the others are guards, as in "o.kind != 'Deployment' || REQUIREMENT".
func (s *search) explainLikeliestOperand(operands []ast.Expr, result bool) []offence {
	var best []offence
	for _, operand := range operands {
		offences := s.explain(operand, result)
		if len(offences) == 0 {
			continue
		}

		hasOnlyErrors := !slices.ContainsFunc(offences, func(o offence) bool { return o.err == nil })
		if hasOnlyErrors {
			return offences
		}
		if best == nil || slices.Compare(offences[0].rank(), best[0].rank()) > 0 {
			best = offences
		}
	}
	return best
}

// rank returns a key for slices.Compare that is greater the more an offence looks like a requirement instead of
// a guard. In order, it prefers a deeper loop, a field of a rendered object, a field that does more than identify
// the object, a field of the current loop item, and a longer path.
func (o offence) rank() []int {
	const (
		identifyingField = iota
		otherField
	)

	if o.at == nil {
		return nil
	}
	if !o.at.inObject() {
		return []int{o.depth}
	}

	fieldName := o.at.path[len(o.at.path)-1]
	switch {
	case slices.Contains([]string{"kind", "apiVersion", "name", "namespace"}, fieldName):
		return []int{o.depth, identifyingField}
	case !o.subject.contains(o.at):
		return []int{o.depth, otherField}
	default:
		return []int{o.depth, otherField, len(o.at.path)}
	}
}

// explainLoop handles all() and exists(). It reports every item that makes all() false or exists() true.
func (s *search) explainLoop(loop ast.ComprehensionExpr, result bool) []offence {
	predicate, stopsAt := quantifier(loop)
	if predicate == nil {
		return nil
	}

	items := s.evaluateItems(loop.IterRange())
	if len(items) == 0 {
		return nil
	}
	if result != stopsAt {
		return s.explainNoMatch(loop, predicate, items[0], result)
	}

	offences := make([]offence, 0, len(items))
	for _, current := range items {
		inner := s.enterIteration(loop, current)
		offences = append(offences, inner.explain(predicate, result)...)
	}
	return offences
}

// explainNoMatch handles a loop that no single item decides, using one item as a sample.
// If allowed.exists(r, c.image.startsWith(r)) is false, it blames the image instead of the list of allowed prefixes.
func (s *search) explainNoMatch(loop ast.ComprehensionExpr, predicate ast.Expr, sample item, result bool) []offence {
	// A list in the current item, or a list of whole objects, is not an allow list. It is missing an entry itself.
	if s.subject.contains(sample.place()) {
		return nil
	}
	if sample.place().inObject() && len(sample.place().path) == 1 {
		return nil
	}

	inner := s.enterIteration(loop, sample)
	inner.position = s.position // The sample must not become the subject of the offence.

	offences := inner.explain(predicate, result)
	return slices.DeleteFunc(offences, func(o offence) bool {
		return o.at == nil || sample.place().contains(o.at)
	})
}

// explainListItems returns the reason why each item is in a computed list: the filter that it passed, if any.
func (s *search) explainListItems(list ast.Expr) []offence {
	var offences []offence
	for _, current := range s.evaluateItems(list) {
		if filter := current.selectedBy; filter.isSet() {
			offences = append(offences, filter.search.explain(filter.expr, true)...)
		} else if source := current.place(); source != nil {
			offences = append(offences, offence{position: s.position, at: source})
		}
	}
	return offences
}

// in returns a search in the definition of a policy variable, which cannot see the current loop variables.
func (s *search) in(variable *expression) *search {
	return &search{scope: s.scope, position: s.position, expression: variable, programs: map[int64]cel.Program{}}
}

// branch takes the three operands of "condition ? a : b", and returns the branch that the condition selects.
func (s *search) branch(operands []ast.Expr) ast.Expr {
	if s.value(operands[0]) == types.True {
		return operands[1]
	}
	return operands[2]
}

// quantifier returns the predicate of all() or exists(), and the predicate's value that stops the loop. CEL expands
// these macros to the steps "result && predicate" and "result || predicate". For other loops the predicate is nil.
func quantifier(loop ast.ComprehensionExpr) (predicate ast.Expr, stopsAt bool) {
	step := loop.LoopStep().AsCall()
	operator := step.FunctionName()
	if operator != operators.LogicalAnd && operator != operators.LogicalOr {
		return nil, false
	}
	return step.Args()[1], shortCircuitValue(operator)
}

// shortCircuitValue returns the operand value that decides a logical operator alone: true for ||, and false for &&.
func shortCircuitValue(operator string) bool {
	return operator == operators.LogicalOr
}

// findOverlongList returns the list in a comparison that has the given result because the list is too long, or nil.
// Examples for a false result are "list == []", "list.size() == 0" and "size(list) < 1".
func findOverlongList(comparison ast.CallExpr, result bool) ast.Expr {
	sizeLimits := []string{operators.Equals, operators.Less, operators.LessEquals}
	if result {
		sizeLimits = []string{operators.NotEquals, operators.Greater, operators.GreaterEquals}
	}

	operator := comparison.FunctionName()
	if !slices.Contains(sizeLimits, operator) {
		return nil
	}

	left := comparison.Args()[0]
	right := comparison.Args()[1]
	if right.Kind() == ast.ListKind && right.AsList().Size() == 0 {
		return left
	}

	sizeCall := left.AsCall()
	isEquality := operator == operators.Equals || operator == operators.NotEquals
	switch {
	case sizeCall.FunctionName() != overloads.Size:
		return nil
	case isEquality && right.AsLiteral() != types.IntZero: // The list could also be too short.
		return nil
	case sizeCall.IsMemberFunction():
		return sizeCall.Target()
	default:
		return sizeCall.Args()[0]
	}
}
