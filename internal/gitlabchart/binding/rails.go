package binding

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// environmentLine captures the Rails environment from a line of the shared-secrets script, such as env=production.
var environmentLine = regexp.MustCompile(`(?m)^\s*env=(\S+)$`)

// readRails records the data locations in the configuration files of GitLab's Rails application: Gitaly storages,
// object stores, LDAP servers, Redis and databases.
func (r *reader) readRails() {
	app := r.findAppWithRailsSettings()
	settings := r.productionSettings(app, layout.RailsSettings)
	r.hasRailsSettings = len(settings) > 0

	for name, storage := range mapAt(settings, "repositories", "storages") {
		r.readGitalyStorage(name, values.StringAt(storage, "gitaly_address"))
	}
	r.readObjectStores(settings)
	r.readLDAP(settings)
	r.readRedis(app)
	r.readClickHouse(app)

	// Unlike the settings above, the PostgreSQL connection is read for each component.
	for _, databaseApp := range databaseApps() {
		r.readDatabases(databaseApp)
	}
}

// findAppWithRailsSettings returns the first Rails component that has a gitlab.yml.erb.
// It falls back to anyApp, which also finds ConfigMaps without labels.
func (r *reader) findAppWithRailsSettings() string {
	for _, app := range railsApps() {
		if r.fileText(app, layout.RailsSettings) != "" {
			return app
		}
	}
	return anyApp
}

// readObjectStores records the bucket and the store for each type of object, such as lfs or uploads.
// A type has either its own object_store section, or a bucket in the consolidated section that all types share.
func (r *reader) readObjectStores(settings map[string]any) {
	consolidated := mapAt(settings, "object_store")
	for name, section := range settings {
		// GitLab accepts uploads even if their section is disabled.
		if values.At(section, "enabled") == false && name != "uploads" {
			continue
		}

		ownStore := mapAt(section, "object_store")
		consolidatedBucket := values.At(consolidated, "objects", name, "bucket")
		switch {
		case ownStore["connection"] != nil && ownStore["enabled"] != false:
			r.add(Bucket, name, namedPlace(references.ScalarText(ownStore["remote_directory"])))
			r.add(ObjectStore, name, r.objectStorePlace(ownStore["connection"]))

		case consolidatedBucket != nil && consolidated["enabled"] == true:
			r.add(Bucket, name, namedPlace(references.ScalarText(consolidatedBucket)))
			r.add(ObjectStore, name, r.objectStorePlace(consolidated["connection"]))

		case values.At(section, "local_store", "enabled") == true:
			folder := values.StringAt(section, "local_store", "path")
			r.add(ObjectStore, name, Place{Type: typeLocalStore, Folder: folder})
			// The first record format did not store the folder.
			r.set.coarsePlaces[ID{Kind: ObjectStore, Name: name}] = Place{Type: typeLocalStore}

		case name == "uploads" || name == "pages":
			r.add(ObjectStore, name, Place{Type: typePodDisk})
		}
	}
}

// objectStorePlace identifies an object store by its connection setting. The chart writes the connection of the
// bundled MinIO inline, and loads any other connection from a Secret, which then stands for the store.
func (r *reader) objectStorePlace(connection any) Place {
	if values.At(connection, "endpoint") != nil {
		return Place{Type: typeMinIO}
	}

	filePath, isLoadedFromFile := strings.CutPrefix(references.ScalarText(connection), loadedFilePrefix)
	if !isLoadedFromFile {
		return Place{}
	}
	return r.secretKeyAt(filePath, railsApps()...)
}

// readLDAP records the LDAP servers by their keys. GitLab stores the key in each user's identity, as the provider
// "ldapmain" for the key "main", so renaming a key locks those users out.
func (r *reader) readLDAP(settings map[string]any) {
	if values.At(settings, "ldap", "enabled") == false {
		return
	}

	for key, server := range mapAt(settings, "ldap", "servers") {
		host := r.normalizeHost(references.ScalarText(values.At(server, "host")))
		if host != "" {
			r.add(LDAPServer, key, namedPlace(host))
		} else {
			r.add(LDAPServer, key, Place{Type: typeLDAPHosts, Name: strings.ToLower(key)})
		}
	}
}

// isSameLDAPDirectory reports whether an LDAP server only gets a new address. That is not the case if the server is
// dropped, or if another key takes over its old address, as when two servers swap their keys.
func isSameLDAPDirectory(change Change, before, after Set) bool {
	if change.To.IsZero() {
		return false
	}

	for id, place := range after.Places {
		hasOldAddress := id.Kind == LDAPServer && place == change.From
		if hasOldAddress && before.Places[id] != place {
			return false
		}
	}
	return true
}

// readRailsEnvironment records the section of secrets.yml, such as "production", for which keys are generated.
// If that section is missing, the chart's Job replaces the whole file, so changing the environment loses the keys.
func (r *reader) readRailsEnvironment() {
	script := r.fileText(anyApp, layout.SecretsScript)
	if match := environmentLine.FindStringSubmatch(script); match != nil {
		r.add(RailsEnvironment, "", namedPlace(match[1]))
	}

	// A GitLabSecrets resource can generate the keys instead of the script.
	for _, object := range r.objects {
		if !isGitLabSecrets(object) {
			continue
		}

		for _, secret := range values.MapsAt(object.Object, "spec", "secrets") {
			for _, generator := range values.MapsAt(secret, "generators") {
				if generator["type"] == "railsSecrets" {
					r.add(RailsEnvironment, "", namedPlace(values.StringAt(generator, "env")))
				}
			}
		}
	}
}
