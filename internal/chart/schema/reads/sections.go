package reads

import (
	"bytes"
	"slices"
	"text/template/parse"
)

// Some charts copy their values by printing a YAML document, which they parse again with fromYaml:
//
//	hpa:
//	  {{- toYaml .Values.hpa | nindent 2 }}
//
// This file follows such a section, so that a later .hpa.minReplicas counts as a read of .Values.hpa.minReplicas.

// Reparsed reports whether templates read the value at a path, or a map around it, back from a printed document.
func (t *Tree) Reparsed(path []string) bool {
	for i := range path {
		if slices.ContainsFunc(t.named(path[:i+1]), func(node *read) bool { return node.reparsed }) {
			return true
		}
	}
	return false
}

// markReparsed records, for Reparsed, that a template asks a map for a key. Only a section is affected.
func (p *place) markReparsed(key string) {
	if !p.isSection {
		return
	}

	for _, source := range p.held[key].places {
		source.reparsed = true
	}
}

// noteSection records the last top-level key in a piece of a template's literal text.
func (f *frame) noteSection(text []byte) {
	isFirstText := !f.hasText
	f.hasText = true

	for len(text) > 0 {
		lineBreak := bytes.LastIndexByte(text, '\n')
		if lineBreak < 0 && !isFirstText {
			return // The text continues a line.
		}

		line := text[lineBreak+1:]
		if len(line) > 0 && line[0] != ' ' && line[0] != '#' {
			f.section, _, _ = bytes.Cut(line, []byte(":"))
			return
		}
		text = text[:max(lineBreak, 0)]
	}
}

// inSection returns what an action adds to the template's output. If the action indents a value below a top-level key
// of the value's own name, that is a map with this one key.
func (r *reader) inSection(f *frame, action *parse.ActionNode, printed value) value {
	if len(printed.places) != 1 {
		return printed
	}

	source := printed.places[0]
	hasNameOfSection := source.parent != nil && source.parent.keys[string(f.section)] == source
	if !hasNameOfSection || !slices.ContainsFunc(action.Pipe.Cmds, indents) {
		return printed
	}

	section := r.make(action, "dict", []value{textValue(string(f.section)), printed})
	section.places[0].isSection = true
	return section
}

func indents(command *parse.CommandNode) bool {
	function, isFunction := command.Args[0].(*parse.IdentifierNode)
	return isFunction && (function.Ident == "indent" || function.Ident == "nindent")
}
