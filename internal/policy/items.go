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

// item is an element of a CEL list, or an entry of a CEL map, together with its origin in the policy's input.
//
// Maps and lists from the input know their own path, but strings and computed lists do not. For those, the item
// keeps the expression that produced it. A string in containers.map(c, c.image) thus leads back to an image field.
type item struct {
	// key is the index in the list or the key in the map.
	key        ref.Val
	value      ref.Val
	isMapEntry bool
	// knownPlace is the item's path in the input, if it is known without evaluating producedBy.
	knownPlace *place
	// producedBy is the expression that computed the item, such as c.image in map(c, c.image).
	producedBy boundExpr
	// selectedBy is the condition of the filter that let the item into its list.
	selectedBy boundExpr
}

// boundExpr is a subexpression together with the search that holds its loop variables. The zero value means none.
type boundExpr struct {
	search *search
	expr   ast.Expr
}

func (b boundExpr) isSet() bool {
	return b.search != nil
}

// place returns the item's path in the input, or nil if the item does not come from the input.
func (i item) place() *place {
	if i.knownPlace == nil && i.producedBy.isSet() {
		return i.producedBy.search.source(i.producedBy.expr)
	}
	return i.knownPlace
}

// enterIteration returns the search for the body of a loop, with the loop's variables bound to one item.
func (s *search) enterIteration(loop ast.ComprehensionExpr, current item) *search {
	inner := *s
	inner.depth++
	current.knownPlace = current.place()

	// The subject is the item that a violation is about. Items of rendered objects take precedence over other items.
	becomesSubject := current.knownPlace != nil
	if s.subject.inObject() {
		becomesSubject = current.knownPlace.inObject()
	}

	if becomesSubject {
		inner.subject = current.knownPlace
	} else if text, isString := current.value.(types.String); isString {
		inner.items += strconv.Quote(string(text))
	}

	inner.locals = make(map[string]item, len(s.locals)+1)
	maps.Copy(inner.locals, s.locals)

	key := item{value: current.key, knownPlace: current.knownPlace}
	switch {
	case loop.HasIterVar2(): // all(key, value, ...)
		inner.locals[loop.IterVar2()] = current
		inner.locals[loop.IterVar()] = key
	case current.isMapEntry: // A loop with one variable visits the keys of a map.
		inner.locals[loop.IterVar()] = key
	default:
		inner.locals[loop.IterVar()] = current
	}

	return &inner
}

// definitionOf returns the expression that computes a policy variable or a loop variable, if there is one.
func (s *search) definitionOf(name string) boundExpr {
	if variable := s.policy.variables[name]; variable != nil {
		return boundExpr{search: s.in(variable), expr: variable.ast.NativeRep().Expr()}
	}
	return s.locals[name].producedBy
}

// evaluateItems evaluates an expression to a list or a map, and returns the items with their origins.
func (s *search) evaluateItems(expr ast.Expr) []item {
	collection := s.value(expr)
	items := itemsOf(collection)
	isFromInput := placeOf(collection) != nil
	if len(items) == 0 || isFromInput {
		return items
	}

	origins := s.traceOrigins(expr)
	if len(origins) != len(items) {
		return items // The list is computed in a way that cannot be traced.
	}

	for i, origin := range origins {
		items[i].producedBy = origin.producedBy
		items[i].selectedBy = origin.selectedBy
		if items[i].knownPlace == nil {
			items[i].knownPlace = origin.knownPlace
		}
	}
	return items
}

// itemsOf returns the items of a list or a map, and nil for any other value. It skips unknown map keys.
func itemsOf(collection ref.Val) []item {
	parent := placeOf(collection)

	var items []item
	switch typed := collection.(type) {
	case traits.Mapper:
		for keys := typed.Iterator(); keys.HasNext() == types.True; {
			key := keys.Next()
			if types.IsUnknown(key) {
				continue
			}

			itemPlace := parent.below(fmt.Sprint(key.Value()))
			items = append(items, item{key: key, value: typed.Get(key), isMapEntry: true, knownPlace: itemPlace})
		}

	case traits.Lister:
		for elements := typed.Iterator(); elements.HasNext() == types.True; {
			index := len(items)
			value := elements.Next()

			// Prefer the path that the element knows itself, because filtering a list changes its indexes.
			itemPlace := placeOf(value)
			if itemPlace == nil {
				itemPlace = parent.below(strconv.Itoa(index))
			}
			items = append(items, item{key: types.Int(index), value: value, knownPlace: itemPlace})
		}
	}

	return items
}

// traceOrigins returns the origin of each item of a computed list, in order. The items need not have their values.
func (s *search) traceOrigins(expr ast.Expr) []item {
	var origins []item
	switch expr.Kind() {
	case ast.IdentKind:
		if definition := s.definitionOf(expr.AsIdent()); definition.isSet() {
			origins = definition.search.evaluateItems(definition.expr)
		}
	case ast.ComprehensionKind:
		origins = s.traceLoop(expr.AsComprehension())
	case ast.CallKind:
		origins = s.traceCall(expr.AsCall())
	case ast.ListKind:
		for _, element := range expr.AsList().Elements() {
			origins = append(origins, item{producedBy: boundExpr{search: s, expr: element}})
		}
	case ast.UnspecifiedExprKind, ast.LiteralKind, ast.MapKind, ast.SelectKind, ast.StructKind:
	}
	return origins
}

// traceCall traces the lists "a + b", "condition ? a : b" and "lists.flatten()".
func (s *search) traceCall(call ast.CallExpr) []item {
	args := call.Args()
	switch call.FunctionName() {
	case operators.Add:
		return append(s.evaluateItems(args[0]), s.evaluateItems(args[1])...)
	case operators.Conditional:
		return s.evaluateItems(s.branch(args))
	case "flatten":
		var origins []item
		for _, innerList := range s.evaluateItems(call.Target()) {
			if producer := innerList.producedBy; producer.isSet() {
				origins = append(origins, producer.search.evaluateItems(producer.expr)...)
			}
		}
		return origins
	}
	return nil
}

// traceLoop traces the result of filter() or map() by repeating the loop.
func (s *search) traceLoop(loop ast.ComprehensionExpr) []item {
	element, condition := parseListLoop(loop)
	if element == nil {
		return nil
	}

	var origins []item
	for _, input := range s.evaluateItems(loop.IterRange()) {
		inner := s.enterIteration(loop, input)
		if condition != nil && inner.value(condition) != types.True {
			continue
		}

		origin := item{producedBy: boundExpr{search: inner, expr: element}, selectedBy: input.selectedBy}
		if condition != nil {
			origin.selectedBy = boundExpr{search: inner, expr: condition}
		}
		origins = append(origins, origin)
	}
	return origins
}

// parseListLoop takes apart a loop that builds a list. CEL expands map() to the step "result + [element]", and
// filter() to "condition ? result + [element] : result". Both results are nil for any other loop.
func parseListLoop(loop ast.ComprehensionExpr) (element, condition ast.Expr) {
	step := loop.LoopStep().AsCall()
	if step.FunctionName() == operators.Conditional {
		condition = step.Args()[0]
		step = step.Args()[1].AsCall()
	}
	if step.FunctionName() != operators.Add {
		return nil, nil
	}

	appended := step.Args()[1].AsList()
	if appended.Size() != 1 {
		return nil, nil
	}
	return appended.Elements()[0], condition
}
