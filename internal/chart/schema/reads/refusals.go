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
// condition's own value. A negation, a comparison or a template's output is a value without places, so no setting alone
// fulfils it.
func (r *reader) requirementsOf(f *frame, condition parse.Node) []value {
	if pipe, isPipe := condition.(*parse.PipeNode); isPipe && len(pipe.Cmds) == 1 {
		command := pipe.Cmds[0]
		if len(command.Args) == 1 {
			return r.requirementsOf(f, command.Args[0])
		}
		if functionOf(command) == "and" {
			var operands []value
			for _, argument := range command.Args[1:] {
				operands = append(operands, r.requirementsOf(f, argument)...)
			}
			return operands
		}
	}

	if required := r.operand(f, condition); !required.isOutput {
		return []value{required}
	}
	return []value{{}}
}

// noteRefusal records what the body of an if or a with does for the places of its condition that need no other setting.
// A chart that fails for "and .Values.tls .Values.starttls" refuses neither.
func (r *reader) noteRefusal(f *frame, body *parse.ListNode, condition value) {
	triggers := r.fulfillingAll(condition.places, f.requirements)
	if len(triggers) == 0 {
		return
	}

	if slices.ContainsFunc(body.Nodes, isText) {
		f.out = f.out.and(value{triggers: triggers})
	}
	if slices.ContainsFunc(body.Nodes, callsFail) {
		markRefused(triggers)
	}
}

// inBlock returns a message without the triggers that need another setting for the current block to run.
// A requirement without places does not count, because it usually asks whether there is a message.
func (r *reader) inBlock(f *frame, message value) value {
	if len(message.triggers) == 0 {
		return message
	}

	r.steps += len(f.requirements)
	settings := slices.DeleteFunc(slices.Clone(f.requirements), func(v value) bool { return len(v.places) == 0 })
	message.triggers = r.fulfillingAll(message.triggers, settings)
	return message
}

// fulfillingAll returns the candidates that each fulfil all requirements.
func (r *reader) fulfillingAll(candidates []*place, requirements []value) []*place {
	if r.steps += len(candidates) * len(requirements); r.steps > maxSteps {
		return nil
	}

	return slices.DeleteFunc(slices.Clone(candidates), func(candidate *place) bool {
		return slices.ContainsFunc(requirements, func(required value) bool { return !candidate.fulfils(required) })
	})
}

// fulfils reports whether a requirement holds once a place is set. Whoever sets a value of a subchart wants that
// subchart, so its condition counts as set too.
func (p *place) fulfils(required value) bool {
	isRequired := func(set *place) bool { return set.within(required.places) }
	for above := p; above != nil; above = above.parent {
		if slices.ContainsFunc(above.switches, isRequired) {
			return true
		}
	}
	return isRequired(p)
}

func isText(node parse.Node) bool {
	text, ok := node.(*parse.TextNode)
	return ok && len(bytes.TrimSpace(text.Text)) > 0
}

func callsFail(node parse.Node) bool {
	action, ok := node.(*parse.ActionNode)
	return ok && functionOf(action.Pipe.Cmds[len(action.Pipe.Cmds)-1]) == "fail"
}

// functionOf returns the name of the function that a command calls, or "".
func functionOf(command *parse.CommandNode) string {
	if name, isCall := command.Args[0].(*parse.IdentifierNode); isCall {
		return name.Ident
	}
	return ""
}

// markRefused records, for Refuses, that each of some places leads to a failure.
func markRefused(triggers []*place) {
	for _, trigger := range triggers {
		trigger.refused = true
	}
}
