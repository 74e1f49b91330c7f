package templates

import (
	"fmt"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"
)

const (
	// builtinFunctions names the functions of text/template, which its parser does not know by itself.
	builtinFunctions = "and call html index slice js len not or print printf println urlquery eq ge gt le lt ne"
	// recordAPIFunction names the template function that records an API version and returns it unchanged.
	recordAPIFunction = "_api"
)

// parseTrees holds the templates of one source text by name: the text itself, and each template that it defines.
type parseTrees map[string]*parse.Tree

// loadFile adds a chart's template file and its definitions to the templates of a render.
// The engine parses a file on first use, and shares its trees with later renders.
func (e *Engine) loadFile(r *run, f file) error {
	if cached, found := e.parsedFiles.Load(f); found {
		return cached.(parseTrees).addTo(r.templates)
	}

	trees, err := r.parse(f.name, string(*f.source))
	if err != nil {
		position, cause := splitTemplateError(err)
		return fmt.Errorf("parse error at (%s): %s", position, cause)
	}

	e.parsedFiles.Store(f, trees)
	return trees.addTo(r.templates)
}

func (t parseTrees) addTo(set *template.Template) error {
	for name, tree := range t {
		if _, err := set.AddParseTree(name, tree); err != nil {
			return fmt.Errorf("define template %q: %w", name, err)
		}
	}
	return nil
}

// splitTemplateError splits an error of text/template, which reads "template: POSITION: CAUSE".
func splitTemplateError(err error) (position, cause string) {
	text := strings.TrimPrefix(err.Error(), "template: ")
	position, cause, _ = strings.Cut(text, ": ")
	return position, cause
}

// parse parses a template, and instruments its calls of .Capabilities.APIVersions.Has so that the render can
// report which API versions a failing template asked for. APIVersions cannot record the calls itself, because it
// must stay a plain list.
func (r *run) parse(name, text string) (parseTrees, error) {
	builtins := map[string]any{}
	for function := range strings.FieldsSeq(builtinFunctions) {
		builtins[function] = true
	}

	const defaultDelimiter = ""
	trees, err := parse.Parse(name, text, defaultDelimiter, defaultDelimiter, r.functions, builtins)
	if err != nil {
		return nil, err //nolint:wrapcheck // splitTemplateError needs the position at the start of the message
	}

	if strings.Contains(text, ".Has") {
		for _, tree := range trees {
			instrumentNode(tree.Root)
		}
	}

	return trees, nil
}

// instrumentNode applies instrumentPipeline to the pipelines in and below a node.
func instrumentNode(node parse.Node) {
	switch n := node.(type) {
	case *parse.ListNode:
		for _, child := range n.Nodes {
			instrumentNode(child)
		}
	case *parse.ActionNode:
		instrumentPipeline(n.Pipe)
	case *parse.TemplateNode:
		instrumentPipeline(n.Pipe)
	case *parse.PipeNode:
		instrumentPipeline(n)
	case *parse.IfNode:
		instrumentBranch(&n.BranchNode)
	case *parse.WithNode:
		instrumentBranch(&n.BranchNode)
	case *parse.RangeNode:
		instrumentBranch(&n.BranchNode)
	}
}

func instrumentBranch(branch *parse.BranchNode) {
	instrumentPipeline(branch.Pipe)
	instrumentNode(branch.List)
	if branch.ElseList != nil {
		instrumentNode(branch.ElseList)
	}
}

// instrumentPipeline passes the argument of every call of a method Has through recordAPIFunction:
//
//	X.Has a    becomes  _api a | X.Has
//	a | X.Has  becomes  a | _api | X.Has
func instrumentPipeline(pipeline *parse.PipeNode) {
	if pipeline == nil {
		return
	}

	// Going backward keeps the remaining indexes valid when a command is inserted.
	for i, command := range slices.Backward(slices.Clone(pipeline.Cmds)) {
		for _, arg := range command.Args {
			instrumentNode(arg)
		}

		callsHas := strings.HasSuffix(command.Args[0].String(), ".Has")
		receivesArgument := i > 0 || len(command.Args) > 1
		if !callsHas || !receivesArgument {
			continue
		}

		recordFunction := parse.NewIdentifier(recordAPIFunction).SetPos(command.Pos)
		recordCommand := *command
		recordCommand.Args = append([]parse.Node{recordFunction}, command.Args[1:]...)

		command.Args = command.Args[:1]
		pipeline.Cmds = slices.Insert(pipeline.Cmds, i, &recordCommand)
	}
}
