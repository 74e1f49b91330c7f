package reads

import (
	"fmt"
	"strings"
	"text/template/parse"
)

// function returns what a template function gives for what its arguments may be. One that is not listed gives back any part
// of any argument, as default, coalesce, merge and toYaml do.
func (r *reader) function(node parse.Node, name string, args []value) value {
	switch name {
	case "include":
		return r.include(args)
	case "tpl", "required", "deepCopy", "omit":
		return nth(args, map[string]int{"required": 1}[name])
	case "dict", "list", "tuple":
		return r.make(node, name, args)
	case "set":
		return r.set(args)
	case "get", "hasKey", "index", "dig", "pluck", "pick":
		return r.read(node, name, args)
	case "keys", "values", "first", "last", "mustFirst", "mustLast":
		return r.partOf(name, args)
	case "merge", "mergeOverwrite", "mustMerge", "mustMergeOverwrite":
		return r.merge(args)
	case "not":
		nth(args, 0).markTested()
	case "int", "int64", "float64", "atoi":
		for _, p := range nth(args, 0).places {
			p.numeric = true
		}
	case "add", "add1", "sub", "mul", "div", "mod", "max", "biggest", "min",
		"addf", "add1f", "subf", "mulf", "divf", "maxf", "minf", "ceil", "floor":
		markComputed(args...)
	case "round": // Its other arguments must be numbers already.
		markComputed(nth(args, 0))
	case "print", "printf":
		return printed(name, args)
	case "kindOf", "kindIs", "typeOf", "typeIs", "typeIsLike":
		for _, argument := range args {
			for _, p := range argument.places {
				p.typed = true
			}
		}
	}
	if valueless(name) {
		return value{}
	}
	var out value
	for _, argument := range args {
		out = out.and(argument)
	}
	return out
}

// valueless reports whether the result of a function shows nothing of the maps it was given. A sum of a map changes with every
// key of it, and yet nothing acts on the key.
func valueless(name string) bool {
	switch name {
	case "eq", "ne", "lt", "le", "gt", "ge", "not", "empty", "len", "kindOf", "kindIs", "typeOf", "typeIs", "typeIsLike", "has",
		"contains", "hasPrefix", "hasSuffix", "regexMatch", "semverCompare", "fail", "lookup", "int", "int64", "float64",
		"sha1sum", "sha256sum", "sha512sum", "adler32sum", "unset":
		return true
	}
	return false
}

func nth(args []value, i int) value {
	if i < len(args) {
		return args[i]
	}
	return value{}
}

func (r *reader) include(args []value) value {
	if name := nth(args, 0); len(name.texts) != 1 || len(name.places) > 0 {
		r.mayMissReads = true // The name is computed.
	}

	var out value
	for _, name := range nth(args, 0).texts {
		out = out.and(r.call(name, nth(args, 1)))
	}
	return out
}

// make returns the map or list that a template makes at one place.
func (r *reader) make(node parse.Node, name string, args []value) value {
	at := maker{node, r.scope}
	made := r.makers[at]
	if made == nil {
		made = r.place(0)
		made.made = true
		r.makers[at] = made
	}
	if name != "dict" {
		for _, item := range args {
			r.put(made, anyKey, item)
		}
		return value{places: []*place{made}}
	}
	for i := 0; i+1 < len(args); i += 2 {
		r.putAt(made, args[i], args[i+1])
	}
	return value{places: []*place{made}}
}

func (r *reader) putAt(p *place, keys, v value) {
	if len(keys.texts) == 0 {
		r.put(p, anyKey, v)
	}
	for _, key := range keys.texts {
		r.put(p, key, v)
	}
}

// set does not follow a part of a map that is put back into that map, and takes it for used: each pass would nest it once more.
func (r *reader) set(args []value) value {
	target, stored := nth(args, 0), value{texts: nth(args, 2).texts}
	for _, p := range nth(args, 2).places {
		if p.within(target.places) {
			r.use(value{places: []*place{p}})
		} else {
			stored.places = append(stored.places, p)
		}
	}
	for _, p := range target.places {
		// A loop that copies a document would make every section seem to hold all the others.
		if p.isSection && len(nth(args, 1).texts) == 0 {
			r.use(stored)
			continue
		}
		r.putAt(p, nth(args, 1), stored)
	}
	return target
}

func (r *reader) merge(args []value) value {
	out := nth(args, 0)
	for _, more := range args[min(1, len(args)):] {
		for _, p := range nth(args, 0).places {
			if after := p.also.and(more); p.made && !after.equal(p.also) {
				p.also = after
				r.noteChange(p)
			}
		}
		out = out.and(more)
	}
	return out
}

// read returns what functions that take keys read.
func (r *reader) read(node parse.Node, name string, args []value) value {
	switch name {
	case "get", "hasKey":
		return r.keyed(nth(args, 0), nth(args, 1))
	case "index":
		v := nth(args, 0)
		for _, key := range args[min(1, len(args)):] {
			v = r.keyed(v, key)
		}
		return v
	case "dig":
		if len(args) < 3 {
			return value{}
		}
		v := args[len(args)-1]
		for _, key := range args[:len(args)-2] {
			v = r.keyed(v, key)
		}
		return v.and(args[len(args)-2])
	}
	var out value
	if name == "pluck" {
		for _, v := range args[min(1, len(args)):] {
			out = out.and(r.keyed(v, nth(args, 0)))
		}
		return r.make(node, "list", []value{out})
	}
	picked := []value{}
	for _, key := range args[min(1, len(args)):] {
		picked = append(picked, key, r.keyed(nth(args, 0), key))
	}
	return r.make(node, "dict", picked)
}

// keyed returns what any of some keys leads to. A key that is not known can be any.
func (r *reader) keyed(v, keys value) value {
	if len(keys.texts) == 0 {
		return r.elements(v)
	}
	if len(keys.texts) > 1 || len(keys.places) > 0 {
		r.mayMissReads = true // The texts may be only ingredients of the key, as in (.Values.stage | default "test").
	}

	var out value
	for _, key := range keys.texts {
		out = out.and(r.field(v, key))
	}
	return out
}

// partOf returns what is in a map or list. Who asks for the keys of a map uses each of them.
func (r *reader) partOf(name string, args []value) value {
	var out value
	for _, v := range args {
		out = out.and(r.elements(v))
	}
	if name == "keys" {
		return value{}
	}
	return out
}

// printed returns the texts that print and printf may give, where all parts are known, and else any part.
func printed(name string, args []value) value {
	var all value
	known := true
	for _, argument := range args {
		all = all.and(value{places: argument.places, triggers: argument.triggers, isOutput: argument.isOutput})
		known = known && len(argument.texts) > 0
	}
	if !known {
		return all
	}
	texts := []string{""}
	for i, argument := range args {
		if name == "printf" && i == 0 {
			texts = argument.texts
			continue
		}
		var next []string
		for _, before := range texts {
			for _, text := range argument.texts {
				if len(next) >= maxTexts || len(before)+len(text) > maxTextLength {
					return all
				}
				if name == "printf" {
					next = append(next, filled(before, text))
				} else {
					next = append(next, before+text)
				}
			}
		}
		texts = next
	}
	all.texts = texts
	return all
}

// filled puts a text in place of the first verb of a format.
func filled(format, text string) string {
	before, after, found := strings.Cut(format, "%")
	if !found || after == "" {
		return format
	}
	return fmt.Sprint(before, text, after[1:])
}
