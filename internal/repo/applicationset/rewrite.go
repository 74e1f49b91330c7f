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

// mutation matches an assignment such as `$x = "b"`, and a call that changes a map, such as `set $m "key" 1`.
var mutation = regexp.MustCompile(`\$\w+ = |[{( ](set|unset|merge|mergeOverwrite|mustMerge|mustMergeOverwrite) [$.]`)

// templateRewriter lets a Go template run although some of its parameters are unknown. It replaces each action that
// depends on such a parameter with a mark, a placeholder that names the parameter. With an unknown x,
// "a{{ if .x }}b{{ end }}" becomes "a⟦x⟧".
type templateRewriter struct {
	params parameters
	// taintedBy names an unknown parameter that reaches a variable. Variables are not traced, so the whole output is
	// then unknown.
	taintedBy string
	// droppedBlock is true if a mark replaced a condition, a loop or a named template, and not just a value.
	droppedBlock bool
}

// rewriteBlock returns a rewritten copy of a block.
//
// dotIsRoot says whether "." refers to the parameters. Inside range and with, it refers to a known value instead.
func (r *templateRewriter) rewriteBlock(block *parse.ListNode, dotIsRoot bool) *parse.ListNode {
	if block == nil {
		return nil
	}

	rewritten := *block
	rewritten.Nodes = make([]parse.Node, len(block.Nodes))
	for i, node := range block.Nodes {
		rewritten.Nodes[i] = r.rewriteNode(node, dotIsRoot)
	}
	return &rewritten
}

func (r *templateRewriter) rewriteNode(node parse.Node, dotIsRoot bool) parse.Node {
	switch node := node.(type) {
	case *parse.ActionNode:
		if name := r.findUnknown(node.Pipe, dotIsRoot); name != "" {
			if len(node.Pipe.Decl) > 0 { // {{ $x := .name }}
				r.taintedBy = cmp.Or(r.taintedBy, name)
			}
			return replaceWithText(node, mark(name))
		}
	case *parse.TemplateNode:
		if name := r.findUnknown(node.Pipe, dotIsRoot); name != "" {
			r.droppedBlock = true
			return replaceWithText(node, mark(name))
		}
	case *parse.IfNode:
		return r.rewriteBranch(node.BranchNode, dotIsRoot)
	case *parse.RangeNode:
		return r.rewriteBranch(node.BranchNode, dotIsRoot)
	case *parse.WithNode:
		return r.rewriteBranch(node.BranchNode, dotIsRoot)
	}
	return node
}

// rewriteBranch rewrites the blocks of an if, range or with. If its pipeline is unknown, a mark replaces all of it.
func (r *templateRewriter) rewriteBranch(branch parse.BranchNode, dotIsRoot bool) parse.Node {
	if name := r.findUnknown(branch.Pipe, dotIsRoot); name != "" {
		r.droppedBlock = true
		if changesVariables(branch.List) || changesVariables(branch.ElseList) {
			r.taintedBy = cmp.Or(r.taintedBy, name)
		}
		return replaceWithText(&branch, markForBlock(name, branch.List))
	}

	isIf := branch.NodeType == parse.NodeIf
	branch.List = r.rewriteBlock(branch.List, dotIsRoot && isIf)
	branch.ElseList = r.rewriteBlock(branch.ElseList, dotIsRoot)

	switch {
	case isIf:
		return &parse.IfNode{BranchNode: branch}
	case branch.NodeType == parse.NodeRange:
		return &parse.RangeNode{BranchNode: branch}
	default:
		return &parse.WithNode{BranchNode: branch}
	}
}

func replaceWithText(original parse.Node, replacement string) parse.Node {
	return &parse.TextNode{NodeType: parse.NodeText, Pos: original.Position(), Text: []byte(replacement)}
}

func changesVariables(block *parse.ListNode) bool {
	return block != nil && mutation.MatchString(block.String())
}

// markForBlock returns the mark that replaces a block. For a block of whole lines, the mark goes into a comment, so
// that the surrounding YAML stays valid.
func markForBlock(name string, block *parse.ListNode) string {
	startsOnNewLine := strings.HasPrefix(strings.TrimLeft(block.String(), " \t"), "\n")
	if startsOnNewLine {
		return yamlCommentStart + mark(name)
	}
	return mark(name)
}

// findUnknown returns the name of the first unknown input of a pipeline or an argument, or "" if all are known.
func (r *templateRewriter) findUnknown(node parse.Node, dotIsRoot bool) string {
	switch node := node.(type) {
	case *parse.PipeNode:
		if node == nil {
			return ""
		}
		for _, command := range node.Cmds {
			if name := r.findUnknownInCommand(command.Args, dotIsRoot); name != "" {
				return name
			}
		}
	case *parse.ChainNode:
		return r.findUnknown(node.Node, dotIsRoot)
	case *parse.IdentifierNode:
		// A function such as randAlpha gives Argo CD another result.
		if budget.IsVolatile(node.Ident) {
			return node.Ident
		}
	default:
		if path, isParameter := parameterPath(node, dotIsRoot); isParameter {
			return r.nameIfUnknown(path)
		}
	}
	return ""
}

func (r *templateRewriter) findUnknownInCommand(arguments []parse.Node, dotIsRoot bool) string {
	// A lookup depends only on the key that it reads, and not on the rest of the map.
	if path, isLookup := lookupCallPath(arguments, dotIsRoot); isLookup {
		return r.nameIfUnknown(path)
	}

	for _, argument := range arguments {
		if name := r.findUnknown(argument, dotIsRoot); name != "" {
			return name
		}
	}
	return ""
}

// nameIfUnknown returns the name for the mark of an unknown parameter, or "" for a known parameter.
func (r *templateRewriter) nameIfUnknown(path values.Path) string {
	if !r.params.isUnknownPath(path) {
		return ""
	}

	// A parameter whose value is already a mark keeps the name in that mark.
	value, _ := r.params.lookup(path)
	if marked, isString := value.(string); isString {
		return stripMarkBrackets(marked)
	}
	return cmp.Or(strings.Join(path, "."), "parameters")
}

// parameterPath returns the parameter that an argument such as .app.port or $.name refers to.
func parameterPath(argument parse.Node, dotIsRoot bool) (path values.Path, isParameter bool) {
	switch node := argument.(type) {
	case *parse.DotNode:
		return nil, dotIsRoot
	case *parse.FieldNode:
		return node.Ident, dotIsRoot
	case *parse.VariableNode:
		return node.Ident[1:], node.Ident[0] == "$"
	default:
		return nil, false
	}
}

// lookupCallPath returns the parameter that a call of index, get, hasKey or dig reads, if its keys are literals.
func lookupCallPath(arguments []parse.Node, dotIsRoot bool) (path values.Path, isLookup bool) {
	const minArguments = 3 // The function, a map and a key.
	function, isCall := arguments[0].(*parse.IdentifierNode)
	if !isCall || len(arguments) < minArguments {
		return nil, false
	}

	var source parse.Node
	var keys []parse.Node
	switch function.Ident {
	case "index", "get", "hasKey": // index .metadata.labels "env"
		source = arguments[1]
		keys = arguments[2:]
	case "dig": // dig "app" "port" 80 .
		last := len(arguments) - 1
		defaultValue := arguments[last-1]
		_, defaultIsParameter := parameterPath(defaultValue, dotIsRoot)
		if defaultIsParameter || defaultValue.Type() == parse.NodePipe {
			return nil, false // The default may be unknown too.
		}
		source = arguments[last]
		keys = arguments[1 : last-1]
	default:
		return nil, false
	}

	path, isParameter := parameterPath(source, dotIsRoot)
	for _, key := range keys {
		literal, isLiteral := key.(*parse.StringNode)
		if !isLiteral {
			return nil, false
		}
		path = append(slices.Clip(path), literal.Text) // The parse tree owns the first slice.
	}
	return path, isParameter
}
