// Package binding detects changes that would separate a GitLab instance from its stored data.
//
// A binding ties one kind of data to the place where GitLab looks for it. For example, the Rails encryption keys
// are bound to the Secret "gitlab-rails-secret". Of reads the bindings of a release, Compare finds the bindings that
// an update moves, and Faults reports them. The package also checks that a release provides the Services, files and
// Secrets that its pods need.
//
// Bindings are read from the rendered objects instead of the chart values. This covers every way of writing a value,
// and ignores an edit that renders the same objects.
package binding

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Kind is a class of bindings. Kinds are stored in the version record, a ConfigMap that the operator keeps for each
// instance, and users write them in AnnotationAccept. Their values must therefore never change.
type Kind string

// The kinds of bindings. The function rules describes the data that each kind protects.
const (
	RailsKeys        Kind = "rails-keys"
	RailsEnvironment Kind = "rails-environment"
	GitalyStorage    Kind = "gitaly-storage"
	GitalyFolder     Kind = "gitaly-folder"
	PraefectNode     Kind = "praefect-node"
	PraefectPassword Kind = "praefect-password"
	PersistentValue  Kind = "persistent-value"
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
	OpenBaoLogin     Kind = "openbao-login"
	AuditDevice      Kind = "audit-device"
)

// gitalyEndpoint records the host of a Gitaly storage and whether it uses TLS, so that enabling TLS is not mistaken
// for a move. This kind has no rule, and its own changes are never reported.
const gitalyEndpoint Kind = "gitaly-endpoint"

// Set holds all bindings of a GitLab instance.
type Set struct {
	// Places maps each binding to the location of its data.
	Places map[ID]Place
	// Unread lists the rendered files that could not be parsed. Their bindings are missing from Places.
	Unread []string

	// generatesPraefectPassword means that the chart fills a missing password of Praefect. It is not recorded.
	generatesPraefectPassword bool
	// coarse means that the set comes from the first record format (commit bbbcee83), which stored less detail.
	// For example, that format has a single Redis server, without a port.
	coarse bool
	// coarsePlaces holds the places that the first record format would have stored differently.
	coarsePlaces map[ID]Place
}

// Of reads the bindings from the rendered or live objects of a GitLab release, including its hooks.
func Of(objects []*unstructured.Unstructured, namespace string) Set {
	return new(Files).Of(objects, namespace)
}

// Of is like the function Of, but reuses the configuration files that f has already parsed.
func (f *Files) Of(objects []*unstructured.Unstructured, namespace string) Set {
	return f.Read(objects, namespace, nil)
}

// Read is like Of, but also takes the values that the objects were rendered with. The values show whether a missing
// setting was removed, or is only rendered in a form that this package does not recognise.
func (f *Files) Read(objects []*unstructured.Unstructured, namespace string, chartValues Values) Set {
	r := f.newReader(objects, namespace)
	r.readBindings(chartValues)
	return r.set
}

// SecretOf returns the name of the Secret that holds a kind of keys, such as RailsKeys, or "" if the set has none.
func (s Set) SecretOf(kind Kind) string {
	return s.Places[ID{Kind: kind}].SecretName()
}

// HasDatabaseOf reports whether a component with a single database, such as the registry, uses that database.
func (s Set) HasDatabaseOf(component string) bool {
	return !s.Places[databaseID(component, "")].IsZero()
}

// Change is a binding whose place differs between two sets.
type Change struct {
	ID

	// From is the old place.
	From Place
	// To is the new place. It is zero if the binding is dropped.
	To Place
	// Refused means that the change loses data or makes it unreachable.
	// Other changes are safe once the user has moved the data.
	Refused bool

	// coarseTo is the new place as the first record format would have stored it.
	coarseTo Place
}

// Compare returns the changes that may separate an instance from its data, sorted by kind and name.
// It ignores new bindings, and components that are switched off, because their data stays where it is.
func Compare(before, after Set) []Change {
	var changes []Change
	for _, id := range before.sortedIDs() {
		change := Change{ID: id, From: before.Places[id], To: after.Places[id], coarseTo: after.coarsePlace(id)}
		if before.coarse {
			// A detail that the old record could not store is not a change.
			change.To = change.coarseTo
		}

		switchedOff := change.To.IsZero() && !after.isDroppedIfMissing(id)
		if change.From == change.To || change.From.isEphemeral() || switchedOff {
			continue
		}

		if result := classifyChange(change, before, after); result != harmless {
			change.Refused = result == lost
			changes = append(changes, change)
		}
	}

	return changes
}

// Restores reports whether a change moves a binding back to the place that it has in s.
func (s Set) Restores(change Change) bool {
	if len(s.Places) == 0 {
		return false
	}

	place := s.Places[change.ID]
	if place == change.To {
		return true
	}
	return s.coarse && !place.IsZero() && place == change.coarseTo
}

// IsComponentDisabled reports whether the binding of a change is missing from s because its component is disabled.
func (s Set) IsComponentDisabled(change Change) bool {
	return s.Places[change.ID].IsZero() && !s.isDroppedIfMissing(change.ID)
}

// MergeOver merges s over the recorded set, and returns the set to record next. The bindings of a component that is
// switched off are kept, so that a move is still detected when the component is switched on again.
func (s Set) MergeOver(recorded Set) Set {
	merged := Set{Places: map[ID]Place{}, coarse: recorded.coarse && len(s.Places) == 0}
	for id, place := range recorded.Places {
		if !s.isDroppedIfMissing(id) {
			merged.Places[id] = place
		}
	}

	maps.Copy(merged.Places, s.Places)
	return merged
}

// sortedIDs returns the IDs by kind and name. The digests in AnnotationAccept depend on this order.
func (s Set) sortedIDs() []ID {
	return slices.SortedFunc(maps.Keys(s.Places), func(a, b ID) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.releasedName(), b.releasedName()))
	})
}

// coarsePlace returns the place of a binding as the first record format would have stored it.
func (s Set) coarsePlace(id ID) Place {
	if place, differs := s.coarsePlaces[id]; differs {
		return place
	}
	return s.Places[id]
}

// isDroppedIfMissing reports whether the absence of a binding from s would mean that the user removed it from a list.
// For example, a set with one Gitaly storage has all of them, but a set without any may have Rails switched off.
func (s Set) isDroppedIfMissing(id ID) bool {
	if id.Kind == AuditDevice {
		return s.HasDatabaseOf(openBao) // A running OpenBao removes a device that is not configured.
	}

	listKinds := []Kind{GitalyStorage, PraefectNode, LDAPServer, UnsealField}
	if !slices.Contains(listKinds, id.Kind) && !isOptionalRedis(id) {
		return false
	}

	for other := range s.Places {
		if other.Kind == id.Kind && other.Name != "" {
			return true
		}
	}
	return false
}
