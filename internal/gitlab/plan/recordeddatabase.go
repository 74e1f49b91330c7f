package plan

import (
	"encoding/json"
	"maps"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// Database is what the version record says of the database beyond the status. Records of earlier
// operators have none of it.
type Database struct {
	// ID is a digest of its host, port and name, empty for a bundled one.
	ID string
	// Migrated is the last GitLab version whose migrations may have started.
	Migrated string
	// Secrets are the generated Secrets that its data depends on and that were seen to exist. Nil
	// says that they are not known.
	Secrets []string
	// Bindings are the places of the data that the instance was last applied with.
	Bindings binding.Set
}

const (
	keyDatabase = "database"
	keyMigrated = "migratedGitLabVersion"
	keySecrets  = "secrets"
	keyBindings = "bindings"
)

// ParseDatabase reads the data of a version record. What cannot be read is not known.
func ParseDatabase(data map[string]string) Database {
	d := Database{ID: strings.TrimSpace(data[keyDatabase])}
	if v := versioning.OfTag(data[keyMigrated]); v != nil {
		d.Migrated = v.String()
	}
	if json.Unmarshal([]byte(data[keySecrets]), &d.Secrets) != nil {
		d.Secrets = nil
	}
	d.Bindings = binding.ParseSet([]byte(data[keyBindings]))
	return d
}

// Data is the inverse of ParseDatabase.
func (d Database) Data() map[string]string {
	data := map[string]string{keyDatabase: d.ID, keyMigrated: d.Migrated}
	if text, err := json.Marshal(d.Secrets); err == nil && d.Secrets != nil {
		data[keySecrets] = string(text)
	}
	if text, err := json.Marshal(d.Bindings); err == nil && len(d.Bindings.Places) > 0 {
		data[keyBindings] = string(text)
	}
	maps.DeleteFunc(data, func(_, value string) bool { return value == "" })
	return data
}
