package plan

import (
	"encoding/json"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// Database describes a GitLab instance's database and the things that its data depends on. It is stored in the version
// record, a ConfigMap that outlives the GitLabCore. Records of earlier operator versions have none of these fields.
type Database struct {
	// ID is a digest of the database's host, port and name. It is empty for the chart's bundled PostgreSQL.
	ID string
	// Migrated is the last GitLab version whose migrations may have started.
	Migrated string
	// Secrets lists the generated Secrets that the data depends on and that were seen to exist.
	// Nil means that they are unknown, which differs from an empty list.
	Secrets []string
	// Bindings are the locations of the instance's data, such as its buckets, at the last apply.
	Bindings binding.Set
}

// The ConfigMap keys that hold a Database.
const (
	keyDatabase = "database"
	keyMigrated = "migratedGitLabVersion"
	keySecrets  = "secrets"
	keyBindings = "bindings"
)

// ParseDatabase reads a Database from the data of a version record. A missing or invalid key leaves its field empty.
func ParseDatabase(data map[string]string) Database {
	database := Database{
		ID:       strings.TrimSpace(data[keyDatabase]),
		Bindings: binding.ParseSet([]byte(data[keyBindings])),
	}

	if migrated := versioning.OfTag(data[keyMigrated]); migrated != nil {
		database.Migrated = migrated.String()
	}

	var secrets []string
	if err := json.Unmarshal([]byte(data[keySecrets]), &secrets); err == nil {
		database.Secrets = secrets
	}
	return database
}

// Data returns the ConfigMap entries that ParseDatabase reads. Unknown fields are omitted.
func (d Database) Data() map[string]string {
	data := map[string]string{}
	if d.ID != "" {
		data[keyDatabase] = d.ID
	}
	if d.Migrated != "" {
		data[keyMigrated] = d.Migrated
	}

	if d.Secrets != nil {
		if encoded, err := json.Marshal(d.Secrets); err == nil {
			data[keySecrets] = string(encoded)
		}
	}
	if len(d.Bindings.Places) > 0 {
		if encoded, err := json.Marshal(d.Bindings); err == nil {
			data[keyBindings] = string(encoded)
		}
	}
	return data
}
