package binding

import (
	"slices"
	"strings"
)

// KeysLeftBehind compares a release with one under another name or in another namespace. If both use one database, it returns the
// changes of the Secrets with keys, whose default names follow the release's.
func KeysLeftBehind(before, after Set, oldNamespace, newNamespace string) []Change {
	id := key(Database, mainDatabase+" of webservice")
	host, _, _ := strings.Cut(after.Places[id], ":")
	// The short name of a Service means another server in each namespace.
	if host == "" || before.Places[id] != after.Places[id] || oldNamespace != newNamespace && !strings.Contains(host, ".") {
		return nil
	}
	keys := func(s Set, namespace string) Set {
		out := Set{Places: map[string]string{}}
		for id, place := range s.Places {
			if !slices.Contains([]Kind{RailsKeys, UnsealKey, HostKeys}, Kind(id)) {
				continue
			}
			if out.Places[id] = place; oldNamespace != newNamespace {
				out.Places[id] += " in namespace " + namespace
			}
		}
		return out
	}
	return Compare(keys(before, oldNamespace), keys(after, newNamespace))
}
