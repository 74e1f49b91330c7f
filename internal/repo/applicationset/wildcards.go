package applicationset

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// qualifier stands in a mark before the values that its Application was bound to, as in ⟦server for north⟧.
const qualifier = " for "

var (
	qualifiers = regexp.MustCompile(qualifier + "[^" + markEnd + "]*" + markEnd)
	// withoutSlash matches the marks of the parameters that are a name, a label, a number or a commit.
	withoutSlash = regexp.MustCompile("^" + markStart +
		`(name|project|number|repository|author|metadata\.labels\..*|normalized .*|\w+Normalized|\w+_slug|\w*sha(_7)?)` + markEnd + "$")
)

// Pattern returns a path.Match pattern of the names that a text may have if no mark stands for a slash.
func Pattern(text string) string { return marks.ReplaceAllLiteralString(text, "*") }

// Wildcard matches what a text may be once its marks are known.
type Wildcard struct {
	text    string
	matcher *regexp.Regexp
	// suffix follows the last mark, and rules out most names at little cost.
	suffix       string
	spansFolders bool
}

// NewWildcard returns the Wildcard of a text.
func NewWildcard(text string) Wildcard {
	w := Wildcard{text: text, suffix: text}
	if i := strings.LastIndex(text, markEnd); i >= 0 {
		w.suffix = strings.TrimPrefix(text[i+len(markEnd):], "/")
	}
	pattern := marks.ReplaceAllStringFunc(regexp.QuoteMeta(strings.ToValidUTF8(text, "")), func(quoted string) string {
		if withoutSlash.MatchString(strings.ReplaceAll(quoted, `\`, "")) {
			return "([^/]+)"
		}
		w.spansFolders = true
		return "(.*)"
	})
	w.matcher = regexp.MustCompile("^" + pattern + "$")
	return w
}

// SpansFolders reports whether a mark may stand for a slash.
func (w Wildcard) SpansFolders() bool { return w.spansFolders }

// Folder returns the innermost folder that holds every path that matches.
func (w Wildcard) Folder() string {
	known, _, _ := strings.Cut(w.text, markStart)
	return path.Dir(known)
}

// Matches reports whether the text may be a name.
func (w Wildcard) Matches(name string) bool { return w.valuesIn(name) != nil }

// valuesIn returns the value of each mark, in their order. It is nil unless the name matches.
func (w Wildcard) valuesIn(name string) []string {
	if !strings.HasSuffix(name, w.suffix) {
		return nil
	}
	found := w.matcher.FindStringSubmatch(name)
	if found == nil && strings.HasPrefix(w.text, markStart) {
		found = w.matcher.FindStringSubmatch("./" + name) // The first mark may be the root of the repository.
	}
	if found == nil {
		return nil
	}
	return found[1:]
}

// Bind returns an Application whose marks have the values that make the text equal to a name, nil if there are none.
// The marks that stay in its name say those values, so that the Applications of two names differ.
func (w Wildcard) Bind(application map[string]any, name string) map[string]any {
	return w.bind(application, name, nameFields)
}

// BindApart is Bind for an Application that also gets an API server of its own.
func (w Wildcard) BindApart(application map[string]any, name string) map[string]any {
	return w.bind(application, name, identifyingFields)
}

func (w Wildcard) bind(
	application map[string]any,
	name string,
	qualified func(map[string]any) []mapEntry,
) map[string]any {
	found := w.valuesIn(name)
	if found == nil {
		return nil
	}
	return binding{marks.FindAllString(w.text, -1), found}.apply(application, qualified)
}

// binding has a value for each of some marks.
type binding struct{ marks, values []string }

// apply returns nil if a mark has two values.
func (b binding) apply(application map[string]any, qualified func(map[string]any) []mapEntry) map[string]any {
	names := b.marks
	found := b.values
	pairs := make([]string, 0, 4*len(found))
	for i, one := range names {
		if found[slices.Index(names, one)] != found[i] {
			return nil
		}
		pairs = append(pairs, gap+one, gap+one, one, found[i])
		for _, form := range qualifiedForms(application, one) {
			pairs = append(pairs, form, found[i])
		}
	}

	bound := table(replaced(application, strings.NewReplacer(pairs...)))
	qualify := strings.NewReplacer(markEnd, qualifier+strings.Join(slices.Compact(found), " ")+markEnd)
	for _, field := range qualified(bound) {
		if written := text(field.in[field.key]); HasMark(written) {
			field.in[field.key] = qualify.Replace(written)
		}
	}

	return bound
}

type mapEntry struct {
	in  map[string]any
	key string
}

func nameFields(application map[string]any) []mapEntry {
	return []mapEntry{{table(application["metadata"]), "name"}}
}

// identifyingFields returns the fields that tell the Applications of a set apart.
func identifyingFields(application map[string]any) []mapEntry {
	destination := table(table(application["spec"])["destination"])
	return append(nameFields(application), mapEntry{destination, "name"}, mapEntry{destination, "server"})
}

// qualifiedForms returns a mark as earlier calls of Bind have left it in an Application.
func qualifiedForms(application map[string]any, one string) []string {
	forms := map[string]bool{}
	for _, field := range identifyingFields(application) {
		for _, other := range marks.FindAllString(text(field.in[field.key]), -1) {
			if other != one && Unqualified(other) == one {
				forms[other] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(forms))
}

// Unqualified returns a text with its marks as they were before Bind.
func Unqualified(text string) string { return qualifiers.ReplaceAllLiteralString(text, markEnd) }

// MayBeEqual reports whether two texts may be the same once their marks are known. A mark that both
// have stands for one value.
func MayBeEqual(a, b string) bool {
	a, b = Unqualified(a), Unqualified(b)
	for _, one := range marks.FindAllString(a, -1) {
		if strings.Contains(b, one) {
			a, b = strings.ReplaceAll(a, one, Example(one)), strings.ReplaceAll(b, one, Example(one))
		}
	}
	return NewWildcard(a).Matches(b) || NewWildcard(b).Matches(a)
}
