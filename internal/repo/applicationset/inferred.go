package applicationset

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// inferFromPaths returns the parameters of a Git generator whose paths have marks. Each mark is a
// wildcard, and gets its value from the folder or file that matches. Without a match, placeholders
// stand for what the generator gives.
func (e *expansion) inferFromPaths(field string, of map[string]any, from listing, files fs.FS) []parameters {
	entries := list(of["files"])
	matcher := e.matchFile
	prefix := text(of["pathParamPrefix"])
	if from.folders {
		entries = list(of["directories"])
		matcher = matchFolder
	}

	var patterns []markedPath
	for _, entry := range entries {
		if table(entry)["exclude"] == true {
			continue
		}
		written := path.Clean(strings.TrimPrefix(text(table(entry)["path"]), "/"))
		if saysNothing(written) {
			return []parameters{anyParameters()}
		}
		patterns = append(patterns, newMarkedPath(written))
	}

	var out []parameters
	for _, name := range e.listed(from, files) {
		bound, matches := bindingOf(patterns, name)
		if !matches || len(chosen([]string{name}, list(replaced(entries, bound.replacer())), matcher)) == 0 {
			continue
		}
		if len(bound.marks) == 1 && e.out.Selectors.RuleOut(bound.marks[0], bound.values[0]) {
			continue
		}

		found := []parameters{{values: e.pathParameters(name, "", prefix)}}
		if !from.folders {
			var err error
			found, err = e.fileParameters(files, name, prefix)
			if err != nil {
				e.inferredFails(field+".files", err)
			}
		}

		for _, p := range found {
			p.assumed = true
			p.inferred = bound
			out = append(out, p)
		}
	}

	if len(out) == 0 {
		return []parameters{anyParameters()}
	}

	return out
}

// inferredFails notes a failure that Argo CD has only if a mark gets the value that a file suggests.
func (e *expansion) inferredFails(field string, err error) {
	e.note(Problem{
		Field:   field,
		Passes:  true,
		Limit:   true,
		Message: "an Application that it may generate is not checked: " + err.Error(),
		Fix:     fixFor(err),
	})
}

// saysNothing reports whether a path has only marks, stars and an extension, and so matches files of any purpose.
func saysNothing(written string) bool {
	pattern := Pattern(written)
	return strings.Trim(strings.TrimSuffix(pattern, path.Ext(pattern)), "*/") == ""
}

// markedPath finds the values of the marks in a path of a Git generator. It matches more than the generator does.
type markedPath struct {
	marks   []string
	matcher *regexp.Regexp
}

var globSyntax = regexp.MustCompile(`\*\*/|\*+|\?|\[[^\]]*\]|\{[^}]*\}`)

func newMarkedPath(written string) markedPath {
	out := markedPath{marks: marks.FindAllString(written, -1)}
	var expression strings.Builder
	for i, between := range marks.Split(strings.ToValidUTF8(written, ""), -1) {
		literals := globSyntax.Split(between, -1)
		for j, literal := range literals {
			literals[j] = regexp.QuoteMeta(literal)
		}
		expression.WriteString(strings.Join(literals, ".*"))
		switch {
		case i >= len(out.marks):
		case withoutSlash.MatchString(out.marks[i]):
			expression.WriteString("([^/]+)")
		default:
			expression.WriteString("(.+?)")
		}
	}

	out.matcher = regexp.MustCompile("^" + expression.String() + "(?:/.*)?$")
	return out
}

// bindingOf returns what a name gives to the marks of the first path that it matches.
func bindingOf(patterns []markedPath, name string) (binding, bool) {
	for _, p := range patterns {
		if found := p.matcher.FindStringSubmatch(name); found != nil {
			return binding{p.marks, found[1:]}, true
		}
	}
	return binding{}, false
}

func (b binding) replacer() *strings.Replacer {
	pairs := make([]string, 0, 2*len(b.marks))
	for i, one := range b.marks {
		pairs = append(pairs, one, b.values[i])
	}
	return strings.NewReplacer(pairs...)
}
