package reads

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/template/parse"
)

// frame is one named template with what it is called on. It is gone through once in a pass, however often it is called.
type frame struct {
	root value // $
	dot  value
	vars []variable
	out  value // what it prints
	// assigned says that a variable got another value in the block that is gone through.
	assigned bool
	// section is the last top-level YAML key that the template has printed.
	section []byte
	// hasText is true once the template has printed literal text.
	hasText bool
	// requirements must all be set for the current block to run.
	requirements []value
}

type variable struct {
	name string
	value
}

// maker is a place in a template that makes a map, while the templates of one chart run.
type maker struct {
	node  parse.Node
	scope int
}

// call returns what a named template prints when it is called on dot.
func (r *reader) call(name string, dot value) value {
	var out value
	for _, tree := range r.templates[name] {
		out = out.and(r.run(tree, dot))
	}
	return out
}

// call identifies a frame.
type call struct {
	scope int
	tree  *parse.Tree
	dot   string
}

func (r *reader) run(tree *parse.Tree, dot value) value {
	id := call{r.scope, tree, idOf(dot)}
	if f, ok := r.frames[id]; ok {
		return f.out // of a call under way it is what is known so far
	}
	f := &frame{root: dot, dot: dot}
	r.frames[id] = f
	r.walk(f, tree.Root)
	return f.out
}

func idOf(v value) string {
	var b strings.Builder
	for _, p := range v.places {
		b.WriteString(strconv.Itoa(p.id))
		b.WriteByte(',')
	}
	if len(v.texts) > 0 {
		fmt.Fprintf(&b, "%q", v.texts)
	}
	return b.String()
}

// walk goes through a part of a template, whichever branches a render would take.
func (r *reader) walk(f *frame, node parse.Node) {
	if r.steps++; r.steps > maxSteps {
		return
	}
	switch n := node.(type) {
	case *parse.ListNode:
		if n == nil {
			return
		}
		for _, child := range n.Nodes {
			r.walk(f, child)
		}
	case *parse.ActionNode:
		if v := r.pipe(f, n.Pipe); len(n.Pipe.Decl) == 0 {
			v.triggers = nil // A printed text is no message for fail.
			f.out = f.out.and(r.inSection(f, n, v))
		}
	case *parse.TextNode:
		f.noteSection(n.Text)
	case *parse.TemplateNode:
		f.out = f.out.and(r.inBlock(f, r.call(n.Name, r.pipe(f, n.Pipe))))
	case *parse.IfNode:
		r.block(f, f.dot, &n.BranchNode, func(value) {})
	case *parse.WithNode:
		r.block(f, f.dot, &n.BranchNode, func(v value) { f.dot = v })
	case *parse.RangeNode:
		r.block(f, f.dot, &n.BranchNode, func(v value) { r.loop(f, n.Pipe, v) })
	}
}

// block goes through both branches. What enter changes holds in the first.
func (r *reader) block(f *frame, dot value, n *parse.BranchNode, enter func(value)) {
	vars := len(f.vars)
	f.assigned = false
	v := r.pipe(f, n.Pipe)
	v.markTested()
	outerRequirements := len(f.requirements)
	if n.NodeType != parse.NodeRange {
		f.requirements = append(f.requirements, r.requirementsOf(f, n.Pipe)...)
		r.noteRefusal(f, n.List, v)
	}
	enter(v)
	r.walk(f, n.List)
	if n.NodeType == parse.NodeRange && f.assigned { // Perhaps after it was read.
		r.walk(f, n.List)
	}
	f.dot = dot
	f.requirements = append(f.requirements[:outerRequirements], value{}) // No setting makes the condition false.
	r.walk(f, n.ElseList)
	f.requirements = f.requirements[:outerRequirements]
	f.vars = f.vars[:vars]
}

// loop sets the dot and the variables of a range.
func (r *reader) loop(f *frame, pipe *parse.PipeNode, over value) {
	f.dot = r.elements(over)
	for i, v := range pipe.Decl {
		if i == len(pipe.Decl)-1 {
			f.declare(v.Ident[0], f.dot)
		} else {
			f.declare(v.Ident[0], value{})
		}
	}
}

func (f *frame) declare(name string, v value) { f.vars = append(f.vars, variable{name, v}) }

// assign adds to what a variable may be: which assignment was the last depends on the branches.
func (f *frame) assign(name string, v value) {
	for i := len(f.vars) - 1; i >= 0; i-- {
		if f.vars[i].name == name {
			f.vars[i].value, f.assigned = f.vars[i].and(v), true
			return
		}
	}
}

func (f *frame) lookup(name string) value {
	if name == "$" {
		return f.root
	}
	for _, v := range slices.Backward(f.vars) {
		if v.name == name {
			return v.value
		}
	}
	return value{}
}

func (r *reader) pipe(f *frame, pipe *parse.PipeNode) value {
	if pipe == nil {
		return value{}
	}
	var v value
	for i, command := range pipe.Cmds {
		var piped []value
		if i > 0 {
			piped = []value{v}
		}
		v = r.command(f, command, piped)
	}
	for _, d := range pipe.Decl {
		if pipe.IsAssign {
			f.assign(d.Ident[0], v)
		} else {
			f.declare(d.Ident[0], v)
		}
	}
	return v
}

func (r *reader) command(f *frame, command *parse.CommandNode, piped []value) value {
	name, ok := command.Args[0].(*parse.IdentifierNode)
	if !ok {
		v := r.operand(f, command.Args[0])
		for _, argument := range command.Args[1:] {
			r.operand(f, argument)
		}
		return v
	}
	args := make([]value, 0, len(command.Args))
	for _, argument := range command.Args[1:] {
		args = append(args, r.operand(f, argument))
	}
	args = append(args, piped...)

	result := r.function(command, name.Ident, args)
	switch name.Ident {
	case "include":
		result = r.inBlock(f, result)
		result.isOutput = true
	case "fail":
		markRefused(r.inBlock(f, nth(args, 0)).triggers)
	}
	return result
}

func (r *reader) operand(f *frame, node parse.Node) value {
	r.steps++
	switch n := node.(type) {
	case *parse.DotNode:
		return f.dot
	case *parse.FieldNode:
		return r.fields(f.dot, n.Ident)
	case *parse.VariableNode:
		return r.fields(f.lookup(n.Ident[0]), n.Ident[1:])
	case *parse.ChainNode:
		return r.fields(r.operand(f, n.Node), n.Field)
	case *parse.PipeNode:
		return r.pipe(f, n)
	case *parse.StringNode:
		if strings.Contains(n.Text, "{{") {
			r.mayMissReads = true // Another tpl may evaluate the string.
		}
		return textValue(n.Text)
	case *parse.IdentifierNode:
		return r.function(n, n.Ident, nil)
	}
	return value{}
}

func (r *reader) fields(v value, names []string) value {
	r.steps += len(names)
	for _, name := range names {
		v = r.field(v, name)
	}
	return v
}
