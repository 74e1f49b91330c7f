// Package budget limits the output of Go templates that use Sprig's functions, so that a short template cannot
// exhaust memory or loop almost endlessly.
package budget

import (
	"errors"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"
)

// ErrLimit is returned when a template needs more than its Budget has left.
var ErrLimit = errors.New("output limit exceeded")

// writeCost is charged for each write in addition to its bytes, so that empty writes use up the budget too.
const writeCost = 32

// Budget limits the combined output of templates outside a chart, such as all templates of one ApplicationSet.
// It counts bytes instead of time, so that the result is the same on every machine.
//
// Wrap the template functions with Bound, prepare each parsed template with CountSteps, and run it with Execute.
// A Budget is not safe for concurrent use.
type Budget struct {
	// remaining is a number of bytes. Sizes are floats so that multiplying template arguments cannot overflow.
	remaining float64
}

// New returns a budget of size bytes.
func New(size int) *Budget {
	return &Budget{remaining: float64(size)}
}

// Bound makes functions such as repeat charge the size of their result to the budget before they run.
// It modifies the map in place and returns it.
func (b *Budget) Bound(functions template.FuncMap) template.FuncMap {
	Bound(functions, b.spend)
	return functions
}

// Execute runs a template and returns its output. The error wraps ErrLimit if the budget runs out.
func (b *Budget) Execute(t *template.Template, data any) (string, error) {
	writer := spendingWriter{budget: b}
	err := t.Execute(&writer, data)
	return writer.text.String(), err
}

func (b *Budget) spend(size float64) error {
	if size > b.remaining {
		return ErrLimit
	}

	// A negative argument in a template must not increase the budget.
	b.remaining -= max(size, 0)
	return nil
}

// spendingWriter collects the output of a template and charges every write to a budget.
type spendingWriter struct {
	budget *Budget
	text   strings.Builder
}

func (w *spendingWriter) Write(data []byte) (int, error) {
	if err := w.budget.spend(float64(writeCost + len(data))); err != nil {
		return 0, err
	}
	w.text.Write(data)
	return len(data), nil
}

// CountSteps inserts an empty write into every loop body and every named template of t.
// Loops and recursion that print nothing then use up the budget as well.
func CountSteps(t *template.Template) {
	for _, defined := range t.Templates() {
		if defined.Tree != nil {
			instrumentLoops(defined.Root)
			prependEmptyWrite(defined.Root)
		}
	}
}

// instrumentLoops inserts an empty write into the body of each range action in a block, at any depth.
func instrumentLoops(block *parse.ListNode) {
	if block == nil {
		return
	}

	for _, node := range block.Nodes {
		switch action := node.(type) {
		case *parse.IfNode:
			instrumentBranches(&action.BranchNode)
		case *parse.WithNode:
			instrumentBranches(&action.BranchNode)
		case *parse.RangeNode:
			instrumentBranches(&action.BranchNode)
			prependEmptyWrite(action.List)
		}
	}
}

func instrumentBranches(action *parse.BranchNode) {
	instrumentLoops(action.List)
	instrumentLoops(action.ElseList)
}

func prependEmptyWrite(block *parse.ListNode) {
	if block == nil {
		return
	}

	var emptyText parse.Node = &parse.TextNode{NodeType: parse.NodeText, Pos: block.Pos}
	block.Nodes = slices.Insert(block.Nodes, 0, emptyText)
}
