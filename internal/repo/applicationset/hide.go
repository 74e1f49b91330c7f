package applicationset

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"text/template/parse"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var changing = regexp.MustCompile(`\$\w+ = |[{( ](set|unset|merge|mergeOverwrite|mustMerge|mustMergeOverwrite) [$.]`)

// hider puts a mark in place of each part of a template that depends on a parameter which is not known.
type hider struct {
	parameters
	// whole is the parameter on which all of the template depends, by a variable.
	whole string
	// partial says that the marks stand for more than values: a condition or a loop was left out.
	partial bool
}

// hide returns a copy of a list of nodes with marks. Inside range and with, the dot is a known
// value and not the parameters.
func (h *hider) hide(in *parse.ListNode, dotIsRoot bool) *parse.ListNode {
	if in == nil {
		return nil
	}

	out := *in
	out.Nodes = slices.Clone(in.Nodes)
	for i, node := range in.Nodes {
		switch n := node.(type) {
		case *parse.ActionNode:
			if name := h.unknownIn(n.Pipe, dotIsRoot); name != "" {
				out.Nodes[i] = markNode(n, mark(name))
				if len(n.Pipe.Decl) > 0 {
					h.whole = cmp.Or(h.whole, name)
				}
			}
		case *parse.TemplateNode:
			if name := h.unknownIn(n.Pipe, dotIsRoot); name != "" {
				out.Nodes[i], h.partial = markNode(n, mark(name)), true
			}
		case *parse.IfNode:
			out.Nodes[i] = h.branch(&n.BranchNode, dotIsRoot, dotIsRoot, func(b parse.BranchNode) parse.Node {
				return &parse.IfNode{BranchNode: b}
			})
		case *parse.RangeNode:
			out.Nodes[i] = h.branch(&n.BranchNode, dotIsRoot, false, func(b parse.BranchNode) parse.Node {
				return &parse.RangeNode{BranchNode: b}
			})
		case *parse.WithNode:
			out.Nodes[i] = h.branch(&n.BranchNode, dotIsRoot, false, func(b parse.BranchNode) parse.Node {
				return &parse.WithNode{BranchNode: b}
			})
		}
	}

	return &out
}

func (h *hider) branch(
	n *parse.BranchNode,
	dotIsRoot, staysRoot bool,
	wrap func(parse.BranchNode) parse.Node,
) parse.Node {
	name := h.unknownIn(n.Pipe, dotIsRoot)
	if name == "" {
		out := *n
		out.List, out.ElseList = h.hide(n.List, staysRoot), h.hide(n.ElseList, dotIsRoot)
		return wrap(out)
	}
	h.partial = true
	if changesVariables(n.List) || changesVariables(n.ElseList) {
		h.whole = cmp.Or(h.whole, name)
	}
	return markNode(n, markOf(name, n.List))
}

func markNode(at parse.Node, text string) parse.Node {
	return &parse.TextNode{NodeType: parse.NodeText, Pos: at.Position(), Text: []byte(text)}
}

// changesVariables reports whether a block assigns to a variable, or calls a function that changes a map.
func changesVariables(block *parse.ListNode) bool {
	return block != nil && changing.MatchString(block.String())
}

// markOf returns the mark for a part of a template. Lines that a condition decides are left out,
// with a mark behind them.
func markOf(name string, block *parse.ListNode) string {
	if strings.HasPrefix(strings.TrimLeft(block.String(), " \t"), "\n") {
		return gap + mark(name)
	}
	return mark(name)
}

// unknownIn returns the first parameter of a pipeline that is not known, empty for none.
func (h *hider) unknownIn(node parse.Node, dotIsRoot bool) string {
	switch n := node.(type) {
	case *parse.PipeNode:
		if n == nil {
			return ""
		}
		for _, command := range n.Cmds {
			if name := h.unknownInCommand(command.Args, dotIsRoot); name != "" {
				return name
			}
		}
	case *parse.ChainNode:
		return h.unknownIn(n.Node, dotIsRoot)
	case *parse.IdentifierNode:
		if budget.IsVolatile(n.Ident) {
			return n.Ident
		}
	default:
		if path, ok := pathOf(node, dotIsRoot); ok {
			return h.nameIfUnknown(path)
		}
	}

	return ""
}

func (h *hider) unknownInCommand(arguments []parse.Node, dotIsRoot bool) string {
	if path, ok := lookedUp(arguments, dotIsRoot); ok {
		return h.nameIfUnknown(path)
	}
	for _, argument := range arguments {
		if name := h.unknownIn(argument, dotIsRoot); name != "" {
			return name
		}
	}
	return ""
}

// nameIfUnknown returns what the mark of a parameter says. A value that is a mark itself keeps it.
func (h *hider) nameIfUnknown(path values.Path) string {
	if !h.unknown(path) {
		return ""
	}
	value, _ := h.lookup(path)
	if text, ok := value.(string); ok {
		return strings.NewReplacer(markStart, "", markEnd, "").Replace(text)
	}
	return cmp.Or(strings.Join(path, "."), "parameters")
}

// pathOf returns the parameter that an argument names.
func pathOf(node parse.Node, dotIsRoot bool) (values.Path, bool) {
	switch n := node.(type) {
	case *parse.DotNode:
		return nil, dotIsRoot
	case *parse.FieldNode:
		return n.Ident, dotIsRoot
	case *parse.VariableNode:
		return n.Ident[1:], n.Ident[0] == "$"
	}
	return nil, false
}

// lookedUp returns the parameter that a call of index, get, hasKey or dig reads, if its keys are literals.
func lookedUp(arguments []parse.Node, dotIsRoot bool) (values.Path, bool) {
	function, isCall := arguments[0].(*parse.IdentifierNode)
	if !isCall || len(arguments) < 3 {
		return nil, false
	}

	var from parse.Node
	var keys []parse.Node
	switch last := len(arguments) - 1; function.Ident {
	case "index", "get", "hasKey":
		from = arguments[1]
		keys = arguments[2:]
	case "dig":
		_, isParameter := pathOf(arguments[last-1], dotIsRoot)
		if isParameter || arguments[last-1].Type() == parse.NodePipe {
			return nil, false // The default may be unknown too.
		}
		from = arguments[last]
		keys = arguments[1 : last-1]
	default:
		return nil, false
	}

	path, ok := pathOf(from, dotIsRoot)
	for _, key := range keys {
		literal, isLiteral := key.(*parse.StringNode)
		if !isLiteral {
			return nil, false
		}
		path = append(slices.Clip(path), literal.Text)
	}

	return path, ok
}
