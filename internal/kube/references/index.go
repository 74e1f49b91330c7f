package references

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Index finds what provides an object on one API server. After the last Add it is safe for concurrent use.
type Index struct {
	table *Table
	exact map[object.ID][]Provided
	// patterns are by kind and namespace. Those whose namespace is a pattern too are under "*".
	patterns map[object.ID][]Provided
	// beside and named have the objects that certainly exist, by kind and namespace, and by name.
	beside map[object.ID][]*candidate
	named  map[string][]*candidate
	// variants has the places in a list of beside by variantsOf their names. Meant fills it, so
	// that comes after the last Add.
	variants memo.Map[object.ID, map[string][]int]
	// withheld are the objects that an operator would make on request.
	withheld map[object.ID]Match
}

// candidate is a provided object that a reference may have meant.
type candidate struct {
	Provided
	name Name
	// generatedFrom is the name without the hash that Kustomize gave it, empty for any other.
	generatedFrom string
}

func newCandidate(p Provided) *candidate {
	c := &candidate{Provided: p, name: NewName(p.Name)}
	if from := withoutHash(p.Name); IsConfigMapOrSecret(p.Kind) && from != p.Name {
		c.generatedFrom = from
	}
	return c
}

// NewIndex returns an index of what every cluster has, and of the providers that were declared without a cause.
func (t *Table) NewIndex() *Index {
	x := &Index{
		table:    t,
		exact:    map[object.ID][]Provided{},
		patterns: map[object.ID][]Provided{},
		beside:   map[object.ID][]*candidate{},
		named:    map[string][]*candidate{},
		withheld: map[object.ID]Match{},
	}
	for _, p := range t.always {
		x.Insert(p.provided(nil, "*")...)
	}
	return x
}

// Add adds what an object provides. Namespace is where its applier puts an object that names none.
func (x *Index) Add(u *unstructured.Unstructured, namespace string) {
	x.Insert(x.table.Provides(u, namespace)...)
}

// Insert adds provided objects. A placeholder in a name or a namespace matches any text.
func (x *Index) Insert(provided ...Provided) {
	for _, p := range provided {
		if p.Itself {
			for _, m := range x.table.withheld(p) {
				x.withheld[m.ID] = m
			}
		}

		p.Name, p.Namespace = asPattern(p.Name), asPattern(p.Namespace)
		switch {
		case strings.Contains(p.Namespace, "*"):
			key := object.ID{GroupKind: p.GroupKind, Namespace: "*"}
			x.patterns[key] = append(x.patterns[key], p)
		case p.IsPattern():
			key := object.ID{GroupKind: p.GroupKind, Namespace: p.Namespace}
			x.patterns[key] = append(x.patterns[key], p)
		default:
			x.exact[p.ID] = append(x.exact[p.ID], p)
			if p.By != nil && !p.Assumed {
				c := newCandidate(p)
				key := object.ID{GroupKind: p.GroupKind, Namespace: p.Namespace}
				x.beside[key], x.named[p.Name] = append(x.beside[key], c), append(x.named[p.Name], c)
			}
		}
	}
}

// Find returns all that provides an object, or may do so. Do not change the result.
func (x *Index) Find(id object.ID) []Provided {
	out := x.exact[id]
	out = out[:len(out):len(out)]
	for _, namespace := range []string{id.Namespace, "*"} {
		for _, p := range x.patterns[object.ID{GroupKind: id.GroupKind, Namespace: namespace}] {
			if matches(p.Name, id.Name) && matches(p.Namespace, id.Namespace) {
				out = append(out, p)
			}
		}
	}
	return out
}

// Has reports whether something provides an object, or may do so.
func (x *Index) Has(id object.ID) bool { return len(x.Find(id)) > 0 }

// FindByName returns the objects of a name, of any kind and in any namespace.
func (x *Index) FindByName(name string) []Provided { return providedOf(x.named[name]) }

// FindInNamespace returns the objects of a kind in a namespace.
func (x *Index) FindInNamespace(kind schema.GroupKind, namespace string) []Provided {
	return providedOf(x.beside[object.ID{GroupKind: kind, Namespace: namespace}])
}

func providedOf(candidates []*candidate) []Provided {
	out := make([]Provided, len(candidates))
	for i, c := range candidates {
		out[i] = c.Provided
	}
	return out
}

// CRDID returns the identity under which the CRD of a kind is provided. Its real name has the
// plural, which an object does not tell.
func CRDID(kind schema.GroupKind) object.ID { return IDOfKind(definition, "", kind.String()) }

// IsPattern reports whether the name stands for many.
func (p Provided) IsPattern() bool { return strings.Contains(p.Name, "*") }

// NamespaceID returns the identity of a Namespace.
func NamespaceID(name string) object.ID { return IDOfKind("Namespace", "", name) }

// IDOfKind returns the identity of an object whose kind is given as Kind.group.
func IDOfKind(kind, namespace, name string) object.ID {
	return newID(schema.ParseGroupKind(kind), namespace, name)
}

// asPattern keeps what stands before the first placeholder.
func asPattern(text string) string {
	if !strings.ContainsAny(text, "$<[{"+values.MarkStart) {
		return text
	}
	start, _, isTemplate := strings.Cut(text, "{{")
	if isTemplate && !strings.ContainsAny(start, "$<["+values.MarkStart) {
		return start + "*"
	}
	if !values.HasVariable(text) && !strings.Contains(text, values.MarkStart) {
		return "*" // It is encrypted, or a placeholder.
	}
	return text[:strings.IndexAny(text, "$"+values.MarkStart)] + "*"
}

// matches reports whether a text fits a pattern in which * is any text.
func matches(pattern, text string) bool {
	start, pattern, starred := strings.Cut(pattern, "*")
	text, found := strings.CutPrefix(text, start)
	if !found || !starred {
		return found && text == ""
	}

	for {
		part, rest, more := strings.Cut(pattern, "*")
		if !more {
			return strings.HasSuffix(text, part)
		}
		_, text, found = strings.Cut(text, part)
		if !found {
			return false
		}
		pattern = rest
	}
}
