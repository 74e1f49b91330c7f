package templates

import (
	"fmt"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"
)

type trees map[string]*parse.Tree

// add puts a file and its definitions into the template set of a run.
func (e *Engine) add(r *run, f file) error {
	cached, _ := e.parsed.Load(f)
	parsed, ok := cached.(trees)
	if !ok {
		var err error
		if parsed, err = r.parse(f.name, string(*f.source)); err != nil {
			position, cause, _ := strings.Cut(strings.TrimPrefix(err.Error(), "template: "), ": ")
			return fmt.Errorf("parse error at (%s): %s", position, cause)
		}
		e.parsed.Store(f, parsed)
	}
	return parsed.addTo(r.set)
}

func (t trees) addTo(set *template.Template) error {
	for name, tree := range t {
		if _, err := set.AddParseTree(name, tree); err != nil {
			return fmt.Errorf("define template %q: %w", name, err)
		}
	}
	return nil
}

func (r *run) parse(name, text string) (trees, error) {
	builtIn := map[string]any{}
	for function := range strings.FieldsSeq("and call html index slice js len not or print printf println urlquery eq ge gt le lt ne") {
		builtIn[function] = true
	}

	parsed, err := parse.Parse(name, text, "", "", r.functions, builtIn)
	if err != nil {
		return nil, err //nolint:wrapcheck // it starts with the position, which the caller takes apart
	}
	if strings.Contains(text, ".Has") {
		for _, tree := range parsed {
			watchAPIs(tree.Root)
		}
	}

	return parsed, nil
}

// noteAPI names the function that records its argument and returns it.
const noteAPI = "_api"

// watchAPIs passes the argument of every call of the method Has through noteAPI. APIVersions must
// stay a plain list, so it cannot record.
func watchAPIs(node parse.Node) {
	switch n := node.(type) {
	case *parse.ListNode:
		for _, child := range n.Nodes {
			watchAPIs(child)
		}
	case *parse.ActionNode:
		watchPipe(n.Pipe)
	case *parse.TemplateNode:
		watchPipe(n.Pipe)
	case *parse.PipeNode:
		watchPipe(n)
	case *parse.IfNode:
		watchBranch(&n.BranchNode)
	case *parse.WithNode:
		watchBranch(&n.BranchNode)
	case *parse.RangeNode:
		watchBranch(&n.BranchNode)
	}
}

func watchBranch(n *parse.BranchNode) {
	watchPipe(n.Pipe)
	watchAPIs(n.List)
	if n.ElseList != nil {
		watchAPIs(n.ElseList)
	}
}

func watchPipe(pipe *parse.PipeNode) {
	if pipe == nil {
		return
	}

	for i, command := range slices.Backward(slices.Clone(pipe.Cmds)) {
		for _, argument := range command.Args {
			watchAPIs(argument)
		}
		if !strings.HasSuffix(command.Args[0].String(), ".Has") || (i == 0 && len(command.Args) == 1) {
			continue
		}
		// "X.Has a" becomes "_api a | X.Has", and "a | X.Has" becomes "a | _api | X.Has".
		note := *command
		note.Args = append([]parse.Node{parse.NewIdentifier(noteAPI).SetPos(command.Pos)}, command.Args[1:]...)
		command.Args = command.Args[:1]
		pipe.Cmds = slices.Insert(pipe.Cmds, i, &note)
	}
}
