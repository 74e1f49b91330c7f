// Package binding finds what ties a GitLab instance to its stored data, what a change of it would lose, and what its pods need.
//
// It reads rendered objects, not values, so that every way of writing a value counts and a rewrite that renders the same does not.
package binding

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Kind is a class of bindings. It is part of the version record and of AnnotationAccept, so it never changes.
type Kind string

// The kinds. rules has what each of them protects.
const (
	RailsKeys        Kind = "rails-keys"
	RailsEnvironment Kind = "rails-environment"
	GitalyStorage    Kind = "gitaly-storage"
	PraefectNode     Kind = "praefect-node"
	Volume           Kind = "volume"
	RegistryStorage  Kind = "registry-storage"
	RegistryMetadata Kind = "registry-metadata"
	Database         Kind = "database"
	Redis            Kind = "redis"
	Bucket           Kind = "bucket"
	ObjectStore      Kind = "object-store"
	UnsealKey        Kind = "unseal-key"
	UnsealField      Kind = "unseal-field"
	Seal             Kind = "seal"
	HostKeys         Kind = "ssh-host-keys"
	LDAPServer       Kind = "ldap-server"
)

// gitalyEndpoint has no rule. It holds the scheme and the host of a storage, which tell TLS from a move.
const gitalyEndpoint Kind = "gitaly-endpoint"

// Set is where an instance looks for its data.
type Set struct {
	Places map[ID]Place
	// Unread are the rendered files that could not be parsed, so that their places are not known.
	Unread []string

	// coarse says that the places come from a record of bbbcee83, which saw less of them.
	coarse bool
	// coarsePlaces has what that release would see of a place, where that differs.
	coarsePlaces map[ID]Place
}

// Of reads the objects and hooks of a release of the GitLab chart, rendered or live.
func Of(objects []*unstructured.Unstructured, namespace string) Set {
	return new(Files).Of(objects, namespace)
}

// Of is the package's Of, with the files that were read already.
func (f *Files) Of(objects []*unstructured.Unstructured, namespace string) Set {
	return f.Read(objects, namespace, nil)
}

// Read is Of for a render whose values are known. They tell a place that cannot be found from one that is gone.
func (f *Files) Read(objects []*unstructured.Unstructured, namespace string, chartValues Values) Set {
	return f.read(objects, namespace, chartValues).set
}

func (f *Files) read(objects []*unstructured.Unstructured, namespace string, chartValues Values) *reader {
	r := f.reader(objects, namespace)
	r.values = chartValues
	r.readPods()
	r.readPraefect()
	r.readRails()
	r.readRegistry()
	r.readOpenBao()
	r.readEnvironment()
	return r
}

// SecretOf returns the name of the Secret that holds the keys of a kind, such as RailsKeys. It is
// empty if the set has none.
func (s Set) SecretOf(kind Kind) string { return s.Places[ID{Kind: kind}].SecretName() }

// ids returns the bindings in the order on which the values of AnnotationAccept depend.
func (s Set) ids() []ID {
	return slices.SortedFunc(maps.Keys(s.Places), func(a, b ID) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.releasedName(), b.releasedName()))
	})
}

// Change is a binding that differs between two sets.
type Change struct {
	ID

	// From and To are the places. To is zero for a binding that is dropped.
	From, To Place
	// Refused says that data is lost or out of reach. Otherwise the change is right after the data was moved.
	Refused bool

	// coarseTo is To as a coarse set has it.
	coarseTo Place
}

// Compare returns the changes that may separate an instance from its data, sorted. What is added
// changes nothing, and neither does a component that is switched off: its data stays where it is.
func Compare(before, after Set) []Change {
	var out []Change
	all := rules()
	for _, id := range before.ids() {
		c := Change{ID: id, From: before.Places[id], To: after.Places[id], coarseTo: after.coarsePlace(id)}
		if before.coarse {
			c.To = c.coarseTo
		}

		rule, known := all[c.Kind]
		switchedOff := c.To.IsZero() && !after.drops(id)
		if !known || c.From == c.To || c.From.losesData() || switchedOff {
			continue
		}
		if rule.sameData != nil && rule.sameData(c, before, after) {
			continue
		}
		if verdict := rule.judge(c); verdict != harmless {
			c.Refused = verdict == lost
			out = append(out, c)
		}
	}

	return out
}

func (s Set) coarsePlace(id ID) Place {
	if place, differs := s.coarsePlaces[id]; differs {
		return place
	}
	return s.Places[id]
}

// drops reports whether the set has the whole list of a kind, so that a binding which is not in it is gone.
func (s Set) drops(id ID) bool {
	_, alwaysThere := redisFallbacks()[id.Name]
	ownRedis := id.Kind == Redis && id.Name != "" && !alwaysThere
	if !slices.Contains([]Kind{GitalyStorage, PraefectNode, LDAPServer, UnsealField}, id.Kind) && !ownRedis {
		return false
	}
	for other := range s.Places {
		if other.Kind == id.Kind && other.Name != "" {
			return true
		}
	}
	return false
}

// Restores reports whether a change leads to what the set has.
func (s Set) Restores(c Change) bool {
	place := s.Places[c.ID]
	return len(s.Places) > 0 && (place == c.To || (s.coarse && !place.IsZero() && place == c.coarseTo))
}

// Over returns the places to remember once the set is applied over recorded ones. Those of a
// component that is switched off stay, so that it cannot come back on other data.
func (s Set) Over(recorded Set) Set {
	out := Set{Places: map[ID]Place{}, coarse: recorded.coarse && len(s.Places) == 0}
	for id, place := range recorded.Places {
		if !s.drops(id) {
			out.Places[id] = place
		}
	}
	maps.Copy(out.Places, s.Places)
	return out
}
