package references

import (
	"slices"
	"strings"
	"unicode"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Gap is a part of a cluster whose objects are not known: manifests that were not built, or a
// release that was not rendered.
type Gap struct {
	// Owner names it for the reader.
	Owner string
	// Namespace is the one that its objects go to. They may go to any if it is empty or has a placeholder.
	Namespace string
	// Names are those that the objects of a release are named after, and Mentions those of its
	// values. Manifests have neither.
	Names    []string
	Mentions Mentions
	// Values are those of a release that was not rendered.
	Values any
}

// ReleaseGap returns the gap of a release. Names are those of the release and its chart. The values may be nil.
func ReleaseGap(owner, namespace string, names []string, settings any) *Gap {
	g := &Gap{Owner: owner, Namespace: namespace, Names: slices.Clone(names), Mentions: Mentions{}, Values: settings}
	g.Mentions.Add(settings)
	for at, name := range values.All[string](settings, nil) {
		if key := at[len(at)-1]; key == "fullnameOverride" || key == "nameOverride" {
			g.Names = append(g.Names, name)
		}
	}
	g.Names = slices.DeleteFunc(g.Names, func(name string) bool { return name == "" })
	return g
}

// IsRelease reports whether the gap is a Helm release.
func (g *Gap) IsRelease() bool { return g.Mentions != nil }

// MayCoverNamespace reports whether the gap may have objects in a namespace. Every gap may have cluster-scoped ones.
func (g *Gap) MayCoverNamespace(namespace string) bool {
	return namespace == "" || g.Namespace == "" || g.Namespace == namespace || HasPlaceholder(g.Namespace)
}

// SpellsOut reports whether a release has the very name of an object in its own name or its values.
func (g *Gap) SpellsOut(id object.ID) bool {
	switch {
	case !g.MayCoverNamespace(id.Namespace), flux.IsGroup(id.Group):
		return false
	case id == NamespaceID(id.Name):
		isTarget := g.Namespace == id.Name || HasPlaceholder(g.Namespace)
		return g.IsRelease() && (isTarget || g.Mentions[id.Name] || slices.Contains(g.Names, id.Name))
	}
	// Values name a class, an issuer or a Gateway in order to use it.
	inValues := g.Mentions[id.Name] && id.Namespace != "" && id.Kind != "Gateway"
	return inValues || slices.Contains(g.Names, id.Name)
}

// MayProvide reports whether the gap could have an object. A release has only those that are named
// after it or in its values, and no resources of Flux.
func (g *Gap) MayProvide(id object.ID) bool {
	switch {
	case !g.IsRelease():
		return g.MayCoverNamespace(id.Namespace)
	case g.SpellsOut(id):
		return true
	case !g.MayCoverNamespace(id.Namespace), flux.IsGroup(id.Group), id == NamespaceID(id.Name):
		return false
	}

	wanted := NewName(id.Name)
	return slices.ContainsFunc(g.Names, func(text string) bool {
		name := NewName(text)
		if id.GroupKind.String() == definition {
			return mayShipDefinition(name, wanted)
		}
		return HasPlaceholder(text) || name.Resembles(wanted)
	})
}

// DescriptionHintsAt reports whether some words, which describe manifests that are not known, hint at the
// name, namespace or kind of an object.
func DescriptionHintsAt(description string, id object.ID) bool {
	const shortestKind = 4
	kind := strings.ToLower(strings.TrimSuffix(id.Kind, "Map"))
	wanted := slices.Concat(NewName(id.Name).Words, NewName(id.Namespace).Words)
	words := strings.FieldsFunc(strings.ToLower(description), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
	return slices.ContainsFunc(words, func(word string) bool {
		singular := strings.TrimSuffix(word, "s")
		namesKind := len(singular) >= shortestKind && strings.HasSuffix(kind, singular)
		return namesKind || slices.Contains(wanted, word)
	})
}

// Gaps are those of one API server.
type Gaps []*Gap

// First returns the first gap that a function accepts, or nil.
func (gaps Gaps) First(accept func(*Gap) bool) *Gap {
	if i := slices.IndexFunc(gaps, accept); i >= 0 {
		return gaps[i]
	}
	return nil
}

// FindPossibleProvider returns a gap that could have an object, or nil. The evidence may be 0. Against a missing
// hash, a slip of a letter, or a resource of Flux with that very name, only a gap counts that
// spells out the name.
func (gaps Gaps) FindPossibleProvider(id object.ID, against Evidence) *Gap {
	nearName := against == OnRequest || against == Hash || against == OneLetter || against == TwoLetters
	namesake := against == OtherKind || against == OtherNamespace
	if nearName || (namesake && flux.IsGroup(id.Group)) {
		return gaps.First(func(g *Gap) bool { return g.SpellsOut(id) })
	}
	return gaps.First(func(g *Gap) bool { return g.MayProvide(id) })
}

// LiveClusterGap returns the gap of what is created outside the files.
func LiveClusterGap() *Gap { return &Gap{Owner: "the live cluster"} }
