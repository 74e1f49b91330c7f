package reads

import (
	"fmt"
	"slices"
	"text/template/parse"
)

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
		var err error
		if file, err = parseFile(name, text); err != nil {
			return nil // Rendering the template reports the syntax error.
		}

		r.files[text] = file
		r.addDefinitions(file)
	}

	if !slices.Contains(r.templates[name], file.tree) {
		r.templates[name] = append(r.templates[name], file.tree)
	}
	return file.tree
}

func parseFile(name, text string) (parsed, error) {
	file := parsed{tree: parse.New(name), defines: map[string]*parse.Tree{}}
	// The parser does not know Helm's functions.
	file.tree.Mode = parse.SkipFuncCheck
	if _, err := file.tree.Parse(text, "", "", file.defines); err != nil {
		return parsed{}, fmt.Errorf("parse the template: %w", err)
	}
	return file, nil
}

// addDefinitions registers the named templates of a file. Every definition of a name is kept, because the enabled
// subcharts decide which definition Helm uses.
func (r *reader) addDefinitions(file parsed) {
	for name, definition := range file.defines {
		r.templates[name] = append(r.templates[name], definition)
	}
}
