// Package binding finds what ties a GitLab instance to its stored data, and says what a change of it would lose.
//
// It reads rendered objects, not values, so that every way of writing a value counts and a rewrite that renders the same does not.
package binding

import (
	"maps"
	"slices"
	"strings"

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
	Seal             Kind = "seal"
	HostKeys         Kind = "ssh-host-keys"
	LDAPServer       Kind = "ldap-server"
)

// gitalyEndpoint has no rule. It holds the scheme and the host of a storage, which tell TLS from a move.
const gitalyEndpoint Kind = "gitaly-endpoint"

// keyFormat is among the places of a record unless that is of the first format, whose descriptions are those of Set.Former.
const (
	keyFormat = "format"
	format    = "2"
)

// Places that rules look at.
const (
	podDisk    = "the pod's own disk"
	noStorage  = "no storage"
	ownClaims  = "the claims"
	inDatabase = "the database"
	inStorage  = "the storage"
	// preferred is the database for a new registry, and the storage for one that has metadata there.
	preferred = "the database if the storage has none"
)

// Set is where an instance looks for its data.
type Set struct {
	// Places has a description of each place, by KIND or KIND/NAME. It holds no credential.
	Places map[string]string
	// Former has the description that a record of the first format has of a place, where that differs. It is empty for none.
	Former map[string]string
	// Unread are the rendered files that could not be parsed, so that their places are not known.
	Unread []string
}

// Of reads the objects and hooks of a release of the GitLab chart, rendered or live.
func Of(objects []*unstructured.Unstructured, namespace string) Set {
	return new(Files).Of(objects, namespace)
}

// Of is the package's Of, with the files that were read already.
func (f *Files) Of(objects []*unstructured.Unstructured, namespace string) Set {
	r := f.reader(objects, namespace)
	r.readPods()
	r.readPraefect()
	r.readRails()
	r.readRegistry()
	r.readOpenBao()
	r.readEnvironment()
	if len(r.set.Places) > 0 {
		r.set.Places[keyFormat] = format
	}
	return r.set
}

// Change is a binding that differs between two sets.
type Change struct {
	Kind Kind
	// Name tells it from the others of its kind, such as the name of a storage. It is empty where there is only one.
	Name string
	// From and To are the places. To is empty for a binding that is dropped.
	From, To string
	// Refused says that data is lost or out of reach. Otherwise the change is right after the data was moved.
	Refused bool

	// formerTo is To in the first format.
	formerTo string
}

func key(kind Kind, name string) string { return strings.TrimSuffix(string(kind)+"/"+name, "/") }

// Compare returns the changes that may separate an instance from its data, sorted. What is added changes nothing, and neither does a
// component that is switched off: its data stays where it is.
func Compare(before, after Set) []Change {
	var out []Change
	all := rules()
	for _, id := range slices.Sorted(maps.Keys(before.Places)) {
		kind, name, _ := strings.Cut(id, "/")
		c := Change{Kind: Kind(kind), Name: name, From: before.Places[id], To: after.Places[id], formerTo: after.formerPlace(id)}
		if before.Places[keyFormat] == "" {
			c.To = c.formerTo
		}
		rule, known := all[c.Kind]
		hadNoData := c.From == podDisk || c.From == noStorage
		switchedOff := c.To == "" && !after.drops(c.Kind, c.Name)
		if !known || c.From == c.To || hadNoData || switchedOff {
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

func (s Set) formerPlace(id string) string {
	if place, differs := s.Former[id]; differs {
		return place
	}
	return s.Places[id]
}

// drops reports whether the set has the whole list of a kind, so that a name which is not in it is gone.
func (s Set) drops(kind Kind, name string) bool {
	_, alwaysThere := redisFallbacks()[name]
	ownRedis := kind == Redis && name != "" && !alwaysThere
	if kind != GitalyStorage && kind != PraefectNode && kind != LDAPServer && !ownRedis {
		return false
	}
	for id := range s.Places {
		if strings.HasPrefix(id, string(kind)+"/") {
			return true
		}
	}
	return false
}

// Restores reports whether a change leads to what the set has.
func (s Set) Restores(c Change) bool {
	place := s.Places[key(c.Kind, c.Name)]
	inFormerFormat := s.Places[keyFormat] == "" && place != "" && place == c.formerTo
	return len(s.Places) > 0 && (place == c.To || inFormerFormat)
}

// Over returns the places to remember once the set is applied over recorded ones. Those of a component that is switched off
// stay, so that it cannot come back on other data.
func (s Set) Over(recorded map[string]string) map[string]string {
	out := map[string]string{}
	for id, place := range recorded {
		if kind, name, _ := strings.Cut(id, "/"); !s.drops(Kind(kind), name) {
			out[id] = place
		}
	}
	maps.Copy(out, s.Places)
	return out
}
