// Package budget limits what Go templates with the functions of Sprig can produce.
package budget

import (
	"errors"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"
)

// ErrLimit says that a Budget is spent.
var ErrLimit = errors.New("output limit exceeded")

// Budget limits all that some templates outside a chart produce together, such as those of one
// ApplicationSet. It counts work and not time, so that the result is the same on every machine. It
// is not safe for concurrent use.
type Budget struct{ left float64 }

// New returns a budget of some bytes.
func New(size int) *Budget { return &Budget{left: float64(size)} }

func (b *Budget) spend(size float64) error {
	if size > b.left {
		return ErrLimit
	}
	b.left -= max(size, 0)
	return nil
}

// Bound makes the functions that can build a large value from small ones spend its size first, and returns them.
func (b *Budget) Bound(functions template.FuncMap) template.FuncMap {
	Bound(functions, b.spend)
	return functions
}

// Execute returns the output of a template. The error wraps ErrLimit if the budget is spent.
func (b *Budget) Execute(t *template.Template, data any) (string, error) {
	out := spendingWriter{budget: b}
	err := t.Execute(&out, data)
	return out.text.String(), err
}

// stepSize is what each write costs besides its bytes.
const stepSize = 32

type spendingWriter struct {
	budget *Budget
	text   strings.Builder
}

func (w *spendingWriter) Write(data []byte) (int, error) {
	if err := w.budget.spend(float64(stepSize + len(data))); err != nil {
		return 0, err
	}
	w.text.Write(data)
	return len(data), nil
}

// CountSteps makes each turn of a loop and each call of a named template write, so that one without
// output ends with the budget too.
func CountSteps(t *template.Template) {
	for _, defined := range t.Templates() {
		if defined.Tree != nil {
			countSteps(defined.Root, true)
		}
	}
}

func countSteps(block *parse.ListNode, repeats bool) {
	if block == nil {
		return
	}

	for _, node := range block.Nodes {
		var branch *parse.BranchNode
		switch n := node.(type) {
		case *parse.IfNode:
			branch = &n.BranchNode
		case *parse.WithNode:
			branch = &n.BranchNode
		case *parse.RangeNode:
			branch = &n.BranchNode
		default:
			continue
		}
		countSteps(branch.List, node.Type() == parse.NodeRange)
		countSteps(branch.ElseList, false)
	}

	if repeats {
		block.Nodes = slices.Insert(block.Nodes, 0, parse.Node(&parse.TextNode{
			NodeType: parse.NodeText,
			Pos:      block.Pos,
		}))
	}
}
