package binding

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// readRails finds the storages, buckets and databases in the configuration of Rails.
func (r *reader) readRails() {
	app := "" // Any component, for ConfigMaps without labels.
	i := slices.IndexFunc(railsApps(), func(app string) bool { return r.text(app, layout.RailsSettings) != "" })
	if i >= 0 {
		app = railsApps()[i]
	}

	settings := table(r.decode(app, layout.RailsSettings), "production")
	r.hasRailsSettings = len(settings) > 0
	for name, storage := range table(settings, "repositories", "storages") {
		r.readStorage(name, values.StringAt(storage, "gitaly_address"))
	}

	r.readStores(settings)
	r.readLDAP(settings)
	r.readRedis(app)
	r.readDatabases(app)
}

func table(root any, path ...string) map[string]any {
	found, _ := values.At(root, path...).(map[string]any)
	return found
}

// readLDAP finds the keys of the LDAP servers. Each identity in the database has "ldap" and that key as its provider.
func (r *reader) readLDAP(settings map[string]any) {
	if values.At(settings, "ldap", "enabled") == false {
		return
	}
	for name, server := range table(settings, "ldap", "servers") {
		host := named(r.host(references.Text(values.At(server, "host"))))
		r.add(LDAPServer, name, cmp.Or(host, Place{Type: typeLDAPHosts, Name: strings.ToLower(name)}))
	}
}

// sameDirectory lets an LDAP server get another address, unless its old address goes to another key.
func sameDirectory(c Change, before, after Set) bool {
	for id, host := range after.Places {
		if id.Kind == LDAPServer && host == c.From && before.Places[id] != host {
			return false
		}
	}
	return !c.To.IsZero()
}

// readStores finds the bucket and the connection of each type of object, in the consolidated form or in its own.
func (r *reader) readStores(settings map[string]any) {
	common := table(settings, "object_store")
	for name, section := range settings {
		if values.At(section, "enabled") == false && name != "uploads" { // GitLab always takes uploads.
			continue
		}

		own := table(section, "object_store")
		switch bucket := values.At(common, "objects", name, "bucket"); {
		case own["connection"] != nil && own["enabled"] != false:
			r.add(Bucket, name, named(references.Text(own["remote_directory"])))
			r.add(ObjectStore, name, r.connection(own["connection"]))
		case bucket != nil && common["enabled"] == true:
			r.add(Bucket, name, named(references.Text(bucket)))
			r.add(ObjectStore, name, r.connection(common["connection"]))
		case values.At(section, "local_store", "enabled") == true:
			r.add(ObjectStore, name, Place{
				Type:   typeLocalStore,
				Folder: values.StringAt(section, "local_store", "path"),
			})
			r.set.coarsePlaces[ID{Kind: ObjectStore, Name: name}] = Place{Type: typeLocalStore}
		case name == "uploads" || name == "pages":
			r.add(ObjectStore, name, Place{Type: typePodDisk})
		}
	}
}

// connection returns an object store: the Secret that says where it is, or the bundled MinIO.
func (r *reader) connection(value any) Place {
	if values.At(value, "endpoint") != nil {
		return Place{Type: typeMinIO}
	}
	file, isFile := strings.CutPrefix(references.Text(value), loaded)
	if !isFile {
		return Place{}
	}
	return r.secretAt(file, railsApps()...)
}

var environmentLine = regexp.MustCompile(`(?m)^\s*env=(\S+)$`)

// readEnvironment finds the section of secrets.yml that keys are generated for. The chart's Job
// replaces the whole file if that is missing.
func (r *reader) readEnvironment() {
	if line := environmentLine.FindStringSubmatch(r.text("", layout.SecretsScript)); line != nil {
		r.add(RailsEnvironment, "", named(line[1]))
	}

	for _, u := range r.objects {
		if u.GetKind() != "GitLabSecrets" {
			continue
		}
		for _, secret := range values.MapsAt(u.Object, "spec", "secrets") {
			for _, generator := range values.MapsAt(secret, "generators") {
				if generator["type"] == "railsSecrets" {
					r.add(RailsEnvironment, "", named(values.StringAt(generator, "env")))
				}
			}
		}
	}
}
