package binding

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// KeysLeftBehind compares a release with one under another name or in another namespace. If both
// use one database, it returns the changes of the Secrets with keys, whose default names follow the
// release's.
func KeysLeftBehind(before, after Set, oldNamespace, newNamespace string) []Change {
	id := databaseOf(layout.Webservice, mainDatabase)
	place := after.Places[id]
	// The short name of a Service means another server in each namespace.
	if place.IsZero() || before.Places[id] != place ||
		(oldNamespace != newNamespace && !strings.Contains(place.Host, ".")) {
		return nil
	}

	keys := func(s Set, namespace string) Set {
		out := Set{Places: map[ID]Place{}}
		for id, place := range s.Places {
			if !slices.Contains([]Kind{RailsKeys, UnsealKey, HostKeys}, id.Kind) {
				continue
			}
			if oldNamespace != newNamespace {
				place.Namespace = namespace
			}
			out.Places[id] = place
		}
		return out
	}
	return Compare(keys(before, oldNamespace), keys(after, newNamespace))
}
