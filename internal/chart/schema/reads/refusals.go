package reads

import (
	"bytes"
	"slices"
	"text/template/parse"
)

// This file finds the values that a chart refuses when they are set, as it does with a removed key. A template either
// calls fail itself, or prints a message that its caller collects and passes to fail.

// Refuses reports whether setting the value at a path is enough to fail the render.
func (t *Tree) Refuses(path []string) bool {
	if len(path) == 0 {
		return false
	}

	key := path[len(path)-1]
	return slices.ContainsFunc(t.named(path[:len(path)-1]), func(parent *read) bool {
		return parent.keys[key] != nil && parent.keys[key].refused
	})
}

// requirementsOf returns the values that must all be set for a condition to hold: the operands of "and", or else the
// condition's own value. A negation or a comparison is a value without places, so no setting alone fulfils it.
func (r *reader) requirementsOf(f *frame, condition *parse.PipeNode, result value) []value {
	command := condition.Cmds[0]
	if len(condition.Cmds) > 1 || functionOf(command) != "and" {
		return []value{result}
	}

	var operands []value
	for _, argument := range command.Args[1:] {
		operands = append(operands, r.operand(f, argument))
	}
	return operands
}

// noteRefusal records what the body of an if or a with does for the places of its condition that need no other setting.
// A chart that fails for "and .Values.tls .Values.starttls" refuses neither.
func (f *frame) noteRefusal(body *parse.ListNode, condition value) {
	var message value
	for _, candidate := range condition.places {
		isUnmet := func(required value) bool { return !candidate.within(required.places) }
		if !slices.ContainsFunc(f.requirements, isUnmet) {
			message.triggers = append(message.triggers, candidate)
		}
	}
	if len(message.triggers) == 0 {
		return
	}

	for _, node := range body.Nodes {
		switch n := node.(type) {
		case *parse.TextNode:
			if len(bytes.TrimSpace(n.Text)) > 0 {
				f.out = f.out.and(message)
			}
		case *parse.ActionNode:
			if functionOf(n.Pipe.Cmds[len(n.Pipe.Cmds)-1]) == "fail" {
				message.markRefused()
			}
		}
	}
}

// functionOf returns the name of the function that a command calls, or "".
func functionOf(command *parse.CommandNode) string {
	if name, isCall := command.Args[0].(*parse.IdentifierNode); isCall {
		return name.Ident
	}
	return ""
}

// markRefused records, for Refuses, that a text is the message of a failure.
func (v value) markRefused() {
	for _, trigger := range v.triggers {
		trigger.refused = true
	}
}
