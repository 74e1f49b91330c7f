package reads

import (
	"slices"
	"strings"
	"text/template/parse"
)

// parsed is a template file: its own text, and what it defines.
type parsed struct {
	tree    *parse.Tree
	defines map[string]*parse.Tree
}

// parse adds a file with its definitions and returns its tree, or nil if it does not parse: that
// fails every render, which says so. Which of several definitions of a name wins depends on the
// subcharts that are enabled, so all of them count.
func (r *reader) parse(name, text string) *parse.Tree {
	file, known := r.files[text]
	if !known {
		file = parsed{tree: parse.New(name), defines: map[string]*parse.Tree{}}
		file.tree.Mode = parse.SkipFuncCheck
		if _, err := file.tree.Parse(text, "", "", file.defines); err != nil {
			return nil
		}
		r.files[text] = file
		r.addWords(text)
		for defined, tree := range file.defines {
			r.templates[defined] = append(r.templates[defined], tree)
		}
	}
	if !slices.Contains(r.templates[name], file.tree) {
		r.templates[name] = append(r.templates[name], file.tree)
	}

	return file.tree
}

// addWords notes the names that occur in the actions of a template.
func (r *reader) addWords(text string) {
	for _, rest := range strings.Split(text, "{{")[1:] {
		action, _, _ := strings.Cut(rest, "}}")
		for word := range strings.FieldsFuncSeq(action, func(c rune) bool {
			return strings.ContainsRune(" \t\r\n.\"`()|\\,", c)
		}) {
			if !r.words[word] {
				r.words[strings.Clone(word)] = true
			}
		}
	}
}

// Mentions reports whether a name occurs in any action of any template.
func (t *Tree) Mentions(name string) bool { return t.words == nil || t.words[name] }
