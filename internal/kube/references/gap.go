package references

import (
	"slices"
	"strings"
	"unicode"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Gap is a part of a cluster whose objects are unknown: manifests that were not built, or a Helm release that was
// not rendered. An object that seems to be missing may be in a gap, so checks consult the gaps before they report it.
type Gap struct {
	// Owner describes the gap in messages.
	Owner string
	// Namespace is where the objects go. If it is empty or has a placeholder, they may go to any namespace.
	Namespace string
	// Names are the names from which a release derives the names of its objects. Manifests have none.
	Names []string
	// Mentions are the words in the values of a release. It is nil for manifests.
	Mentions Mentions
	// Values are the Helm values of a release.
	Values any
}

// ReleaseGap returns the gap for a release that was not rendered.
// The names should be the release name and the chart name. helmValues may be nil.
func ReleaseGap(owner, namespace string, names []string, helmValues any) *Gap {
	gap := &Gap{
		Owner:     owner,
		Namespace: namespace,
		Names:     slices.Clone(names),
		Mentions:  Mentions{},
		Values:    helmValues,
	}
	gap.Mentions.Add(helmValues)

	// By convention, these keys rename the objects of a chart or a subchart.
	for path, name := range values.All[string](helmValues, nil) {
		key := path[len(path)-1]
		if key == "fullnameOverride" || key == "nameOverride" {
			gap.Names = append(gap.Names, name)
		}
	}

	gap.Names = slices.DeleteFunc(gap.Names, func(name string) bool { return name == "" })
	return gap
}

// LiveClusterGap returns the gap that stands for all objects that are created outside the repository.
func LiveClusterGap() *Gap { return &Gap{Owner: "the live cluster"} }

// IsRelease reports whether the gap is a Helm release.
func (g *Gap) IsRelease() bool { return g.Mentions != nil }

// MayCoverNamespace reports whether the gap may have objects in a namespace.
// The empty namespace stands for cluster-scoped objects, which every gap may have.
func (g *Gap) MayCoverNamespace(namespace string) bool {
	if namespace == "" || namespace == g.Namespace {
		return true
	}
	return g.Namespace == "" || HasPlaceholder(g.Namespace)
}

// MayProvide reports whether an object could be in the gap. A release is assumed to have only objects that are named
// after it or in its values, and no Flux resources: the release "traefik" may have the Secret "traefik-tls", but not
// the Secret "db".
func (g *Gap) MayProvide(id object.ID) bool {
	switch {
	case !g.IsRelease():
		return g.MayCoverNamespace(id.Namespace)
	case g.HasExactName(id):
		return true
	case !g.MayCoverNamespace(id.Namespace), flux.IsGroup(id.Group), isNamespace(id):
		return false
	}

	objectName := NewName(id.Name)
	return slices.ContainsFunc(g.Names, func(name string) bool {
		if id.GroupKind.String() == crd {
			return mayShipCRD(NewName(name), objectName)
		}
		return HasPlaceholder(name) || NewName(name).Resembles(objectName)
	})
}

// HasExactName reports whether the gap is a release whose names or values include the exact name of an object,
// as "existingSecret: login" does for the Secret "login".
func (g *Gap) HasExactName(id object.ID) bool {
	if !g.MayCoverNamespace(id.Namespace) || flux.IsGroup(id.Group) {
		return false
	}

	inNames := slices.Contains(g.Names, id.Name)
	inValues := g.Mentions[id.Name]
	switch {
	case isNamespace(id):
		isTarget := g.Namespace == id.Name || HasPlaceholder(g.Namespace)
		return g.IsRelease() && (isTarget || inNames || inValues)
	case id.Namespace == "", id.Kind == "Gateway":
		// Values name a class, a ClusterIssuer or a Gateway in order to use it, not to create it.
		return inNames
	default:
		return inNames || inValues
	}
}

func isNamespace(id object.ID) bool { return id == NamespaceID(id.Name) }

// DescriptionHintsAt reports whether the description of unknown manifests shares a word with the name, namespace or
// kind of an object. For example, "secrets" hints at any Secret, and "configs" at any ConfigMap.
func DescriptionHintsAt(description string, id object.ID) bool {
	const minKindLength = 4

	kind := strings.ToLower(strings.TrimSuffix(id.Kind, "Map"))
	objectWords := slices.Concat(NewName(id.Name).Words, NewName(id.Namespace).Words)
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

	for word := range strings.FieldsFuncSeq(strings.ToLower(description), isSeparator) {
		singular := strings.TrimSuffix(word, "s")
		namesKind := len(singular) >= minKindLength && strings.HasSuffix(kind, singular)
		if namesKind || slices.Contains(objectWords, word) {
			return true
		}
	}
	return false
}

// Gaps lists the gaps of one API server.
type Gaps []*Gap

// First returns the first gap for which accept is true, or nil.
func (gaps Gaps) First(accept func(*Gap) bool) *Gap {
	if i := slices.IndexFunc(gaps, accept); i >= 0 {
		return gaps[i]
	}
	return nil
}

// FindPossibleProvider returns a gap that could have a missing object, or nil.
// The evidence says why the reference to the object looks like a mistake, and is 0 if it does not.
// Strong evidence, such as a typo, is outweighed only by a gap that has the exact name.
func (gaps Gaps) FindPossibleProvider(id object.ID, evidence Evidence) *Gap {
	needsExactName := false
	switch evidence {
	case OnRequest, Hash, OneLetter, TwoLetters:
		needsExactName = true
	case OtherKind, OtherNamespace:
		needsExactName = flux.IsGroup(id.Group)
	case Similar:
		// Shared words are weak evidence.
	}

	if needsExactName {
		return gaps.First(func(gap *Gap) bool { return gap.HasExactName(id) })
	}
	return gaps.First(func(gap *Gap) bool { return gap.MayProvide(id) })
}
