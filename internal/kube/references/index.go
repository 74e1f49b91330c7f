package references

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// wildcard matches any text in the name or namespace of a provided object.
const wildcard = "*"

// Index answers whether an object will exist on one API server, either because a manifest declares it or because a
// controller creates it. It is safe for concurrent use after the last Add or Insert.
type Index struct {
	table *Table

	// exact has the objects whose name and namespace are fully known.
	exact map[object.ID][]Provided
	// patterns has the other objects, by namespaceKey. All namespace patterns are filed under the wildcard.
	patterns map[object.ID][]Provided
	// onRequest has the objects that an operator would create if its custom resource asked for them.
	onRequest map[object.ID]Match

	// byNamespace has the objects that certainly result from a manifest, by namespaceKey.
	byNamespace map[object.ID][]*candidate
	// byName has the same objects by name.
	byName map[string][]*candidate
	// variants caches indexNameVariants for the lists of byNamespace. FindClosestMatch fills the cache,
	// so it must not be called before the last Add or Insert.
	variants memo.Map[object.ID, map[string][]int]
}

// NewIndex returns an index of the objects that need no manifest, such as the ServiceAccount "default".
func (t *Table) NewIndex() *Index {
	index := &Index{
		table:       t,
		exact:       map[object.ID][]Provided{},
		patterns:    map[object.ID][]Provided{},
		onRequest:   map[object.ID]Match{},
		byNamespace: map[object.ID][]*candidate{},
		byName:      map[string][]*candidate{},
	}
	for _, provider := range t.preinstalled {
		index.Insert(provider.objectsFor(nil, wildcard)...)
	}
	return index
}

// Add indexes a manifest and the objects that controllers create from it.
// defaultNamespace is used if the manifest has no namespace.
func (x *Index) Add(manifest *unstructured.Unstructured, defaultNamespace string) {
	x.Insert(x.table.Provides(manifest, defaultNamespace)...)
}

// Insert indexes provided objects. A placeholder such as ${APP} in a name or a namespace matches any text.
func (x *Index) Insert(objects ...Provided) {
	for _, provided := range objects {
		if provided.Itself {
			for _, match := range x.table.unrequestedObjects(provided) {
				x.onRequest[match.ID] = match
			}
		}

		provided.Name = placeholderToPattern(provided.Name)
		provided.Namespace = placeholderToPattern(provided.Namespace)

		switch {
		case strings.Contains(provided.Namespace, wildcard):
			x.insertPattern(provided, wildcard)
		case provided.IsPattern():
			x.insertPattern(provided, provided.Namespace)
		default:
			x.insertExact(provided)
		}
	}
}

func (x *Index) insertPattern(provided Provided, namespace string) {
	key := namespaceKey(provided.GroupKind, namespace)
	x.patterns[key] = append(x.patterns[key], provided)
}

func (x *Index) insertExact(provided Provided) {
	x.exact[provided.ID] = append(x.exact[provided.ID], provided)

	// Only an object that certainly results from a manifest is offered as the correction of a reference.
	if provided.By == nil || provided.Assumed {
		return
	}

	entry := newCandidate(provided)
	key := namespaceKey(provided.GroupKind, provided.Namespace)
	x.byNamespace[key] = append(x.byNamespace[key], entry)
	x.byName[provided.Name] = append(x.byName[provided.Name], entry)
}

// Find returns the entries for an object, followed by the patterns that match it.
// The caller must not modify the result.
func (x *Index) Find(id object.ID) []Provided {
	// Clipping keeps the appends below from writing to the shared slice.
	found := slices.Clip(x.exact[id])
	for _, namespace := range []string{id.Namespace, wildcard} {
		for _, pattern := range x.patterns[namespaceKey(id.GroupKind, namespace)] {
			if matchesPattern(pattern.Name, id.Name) && matchesPattern(pattern.Namespace, id.Namespace) {
				found = append(found, pattern)
			}
		}
	}
	return found
}

// Has reports whether an object is in the index or matches one of its patterns.
func (x *Index) Has(id object.ID) bool { return len(x.Find(id)) > 0 }

// FindByName returns the objects with a name, of any kind and in any namespace.
// It leaves out patterns, assumed objects and objects that need no manifest.
func (x *Index) FindByName(name string) []Provided { return providedObjects(x.byName[name]) }

// FindInNamespace returns the objects of a kind in a namespace, with the same exceptions as FindByName.
func (x *Index) FindInNamespace(kind schema.GroupKind, namespace string) []Provided {
	return providedObjects(x.byNamespace[namespaceKey(kind, namespace)])
}

func providedObjects(candidates []*candidate) []Provided {
	objects := make([]Provided, len(candidates))
	for i, entry := range candidates {
		objects[i] = entry.Provided
	}
	return objects
}

// namespaceKey returns the map key that all objects of a kind in a namespace share.
func namespaceKey(kind schema.GroupKind, namespace string) object.ID {
	return object.ID{GroupKind: kind, Namespace: namespace}
}

// placeholderToPattern replaces everything from the first placeholder on with a wildcard.
// For example, "x-${APP}" becomes "x-*", and "job-{{ request.name }}" becomes "job-*".
func placeholderToPattern(text string) string {
	if !strings.ContainsAny(text, "$<[{"+values.MarkStart) {
		return text
	}

	prefix, _, isTemplate := strings.Cut(text, "{{")
	if isTemplate && !strings.ContainsAny(prefix, "$<["+values.MarkStart) {
		return prefix + wildcard
	}

	if values.HasVariable(text) || strings.Contains(text, values.MarkStart) {
		start := strings.IndexAny(text, "$"+values.MarkStart)
		return text[:start] + wildcard
	}

	// The text is encrypted or has another kind of placeholder, so no part of it is known.
	return wildcard
}

// matchesPattern reports whether a text matches a pattern with any number of wildcards, such as "*.shop.credentials*".
func matchesPattern(pattern, text string) bool {
	prefix, pattern, hasWildcard := strings.Cut(pattern, wildcard)
	if !hasWildcard {
		return text == prefix
	}

	text, found := strings.CutPrefix(text, prefix)
	if !found {
		return false
	}

	// The parts between the wildcards must occur in order, and the last part must end the text.
	for {
		part, rest, hasMore := strings.Cut(pattern, wildcard)
		if !hasMore {
			return strings.HasSuffix(text, part)
		}

		_, text, found = strings.Cut(text, part)
		if !found {
			return false
		}
		pattern = rest
	}
}
