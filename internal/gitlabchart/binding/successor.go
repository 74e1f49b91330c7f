package binding

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// KeysLeftBehind detects that a GitLab release loses its keys when it is renamed or moved to another namespace.
// The default names of the key Secrets start with the release name, as in "gitlab-rails-secret", so the new release
// would open the old database with different keys.
//
// It returns a change for each key Secret that differs, or nil if the two releases do not share a database.
func KeysLeftBehind(before, after Set, oldNamespace, newNamespace string) []Change {
	id := databaseID(layout.Webservice, mainDatabase)
	database := after.Places[id]
	if database.IsZero() || database != before.Places[id] {
		return nil
	}

	if oldNamespace == newNamespace {
		return Compare(before.keySecrets(), after.keySecrets())
	}

	// A short host name such as "pg" resolves to a different Service in each namespace.
	if !strings.Contains(database.Host, ".") {
		return nil
	}

	oldKeys := before.keySecrets().inNamespace(oldNamespace)
	newKeys := after.keySecrets().inNamespace(newNamespace)
	return Compare(oldKeys, newKeys)
}

// keySecrets returns only the Secrets with the Rails keys, OpenBao's unseal key and the SSH host keys.
func (s Set) keySecrets() Set {
	places := map[ID]Place{}
	for id, place := range s.Places {
		if id.Kind == RailsKeys || id.Kind == UnsealKey || id.Kind == HostKeys {
			places[id] = place
		}
	}
	return Set{Places: places}
}

// inNamespace returns the places with their namespace set, so that equally named Secrets in two namespaces differ.
func (s Set) inNamespace(namespace string) Set {
	places := map[ID]Place{}
	for id, place := range s.Places {
		place.Namespace = namespace
		places[id] = place
	}
	return Set{Places: places}
}
