package reads

import (
	"slices"
	"strings"
	"text/template/parse"
)

// wordSeparators are the characters that separate names in a template action, the code between {{ and }}.
const wordSeparators = " \t\r\n.\"`()|\\,"

// parsed is a parsed template file.
type parsed struct {
	// tree is the body of the file.
	tree *parse.Tree
	// defines holds the named templates of the file, such as its {{ define }} blocks.
	defines map[string]*parse.Tree
}

// parse registers a template file under its name, so that the reader can follow calls of it, and returns its syntax
// tree. Files with the same text are parsed only once. It returns nil if the file has a syntax error.
func (r *reader) parse(name, text string) *parse.Tree {
	file, isCached := r.files[text]
	if !isCached {
		file = parsed{tree: parse.New(name), defines: map[string]*parse.Tree{}}
		// The parser does not know Helm's functions.
		file.tree.Mode = parse.SkipFuncCheck
		if _, err := file.tree.Parse(text, "", "", file.defines); err != nil {
			return nil // Rendering the template reports the syntax error.
		}

		r.files[text] = file
		r.addWords(text)
		r.addDefinitions(file)
	}

	if !slices.Contains(r.templates[name], file.tree) {
		r.templates[name] = append(r.templates[name], file.tree)
	}
	return file.tree
}

// addDefinitions registers the named templates of a file. Every definition of a name is kept, because the enabled
// subcharts decide which definition Helm uses.
func (r *reader) addDefinitions(file parsed) {
	for name, definition := range file.defines {
		r.templates[name] = append(r.templates[name], definition)
	}
}

// addWords records the words in the actions of a template, for Tree.Mentions.
// For example, {{ toYaml .Values.extraEnv }} has the words toYaml, Values and extraEnv.
func (r *reader) addWords(text string) {
	for _, afterBraces := range strings.Split(text, "{{")[1:] {
		action, _, _ := strings.Cut(afterBraces, "}}")
		for word := range strings.FieldsFuncSeq(action, isWordSeparator) {
			if !r.words[word] {
				// A substring would keep the whole template in memory.
				r.words[strings.Clone(word)] = true
			}
		}
	}
}

func isWordSeparator(char rune) bool {
	return strings.ContainsRune(wordSeparators, char)
}

// Mentions reports whether a name occurs in any action of any template. The zero Tree mentions every name.
func (t *Tree) Mentions(name string) bool {
	return t.words == nil || t.words[name]
}
