package binding

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// readRails finds the storages, buckets and databases in the configuration of Rails.
func (r *reader) readRails() {
	app := "" // Any component, for ConfigMaps without labels.
	if i := slices.IndexFunc(railsApps(), func(app string) bool { return r.text(app, "gitlab.yml.erb") != "" }); i >= 0 {
		app = railsApps()[i]
	}
	settings := table(r.decode(app, "gitlab.yml.erb"), "production")
	for name, storage := range table(settings, "repositories", "storages") {
		r.add(GitalyStorage, name, r.gitaly(name, values.StringAt(storage, "gitaly_address")))
	}
	r.readStores(settings)

	redis := address(values.StringAt(r.decode(app, "resque.yml.erb"), "production", "url"))
	if redis.Host != "" {
		r.add(Redis, "", r.host(redis.Hostname())+"/"+cmp.Or(strings.Trim(redis.Path, "/"), "0"))
	}
	for name, server := range table(r.decode(app, "click_house.yml.erb"), "production") {
		if at := address(values.StringAt(server, "url")); at.Host != "" {
			r.add(Database, name+" in ClickHouse", r.host(at.Hostname())+"/"+references.Text(values.At(server, "database")))
		}
	}
	// Each component can have a database of its own.
	for _, app := range railsApps() {
		for name, db := range table(r.decode(app, "database.yml.erb"), "production") {
			r.add(Database, name+" of "+app, r.database(values.At(db, "host"), values.At(db, "port"), values.At(db, "database")))
		}
	}
}

func table(root any, path ...string) map[string]any {
	found, _ := values.At(root, path...).(map[string]any)
	return found
}

// podHost is the name of a StatefulSet's pod, which stays the same under another Service.
var podHost = regexp.MustCompile(`^([^.]+-\d+)\.[^.]+\.[^.]+\.svc$`)

// gitaly describes the node behind the address of a storage. Turning TLS on changes the scheme and the usual port, and no node.
func (r *reader) gitaly(storage, text string) string {
	at := address(text)
	if at.Host == "" { // As in dns:///host:8075.
		at.Host = strings.Trim(cmp.Or(at.Path, at.Opaque), "/")
	}
	host := r.withoutClusterDomain(at.Hostname())
	own := strings.HasSuffix(host, "."+r.namespace+".svc")
	switch pod := podHost.FindStringSubmatch(host); {
	case own && pod != nil && r.renamed(pod[1]):
		return fmt.Sprintf("pod %q, whose StatefulSet has another name", pod[1])
	case own && pod != nil:
		return fmt.Sprintf("pod %q", pod[1])
	case own && slices.Contains(r.virtual, storage):
		return "Praefect"
	case slices.Contains([]string{"", "8075", "8076"}, at.Port()):
		return r.host(host)
	}
	return r.host(host) + ":" + at.Port()
}

// renamed reports whether the release has a Gitaly, and none that a pod belongs to.
func (r *reader) renamed(pod string) bool {
	all := r.gitalies()
	return len(all) > 0 && !slices.ContainsFunc(all, func(u *unstructured.Unstructured) bool { return u.GetName() == pod[:strings.LastIndex(pod, "-")] })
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
			r.add(Bucket, name, references.Text(own["remote_directory"]))
			r.add(ObjectStore, name, r.connection(own["connection"]))
		case bucket != nil && common["enabled"] == true:
			r.add(Bucket, name, references.Text(bucket))
			r.add(ObjectStore, name, r.connection(common["connection"]))
		case values.At(section, "local_store", "enabled") == true:
			r.add(ObjectStore, name, "a local store")
		case name == "uploads" || name == "pages":
			r.add(ObjectStore, name, podDisk)
		}
	}
}

// connection describes an object store: the Secret that says where it is, or the bundled MinIO.
func (r *reader) connection(value any) string {
	if values.At(value, "endpoint") != nil {
		return bundledMinIO
	}
	file, isFile := strings.CutPrefix(references.Text(value), loaded)
	m, found := r.secret(func(m mounted) bool { return m.path != "" && strings.HasSuffix(file, "/"+m.path) }, railsApps()...)
	if !isFile || !found {
		return ""
	}
	return m.secretKey()
}

var environmentLine = regexp.MustCompile(`(?m)^\s*env=(\S+)$`)

// readEnvironment finds the section of secrets.yml that keys are generated for. The chart's Job replaces the whole file if that is missing.
func (r *reader) readEnvironment() {
	if line := environmentLine.FindStringSubmatch(r.text("", "generate-secrets")); line != nil {
		r.add(RailsEnvironment, "", line[1])
	}
	for _, u := range r.objects {
		if u.GetKind() != "GitLabSecrets" {
			continue
		}
		for _, secret := range values.MapsAt(u.Object, "spec", "secrets") {
			for _, generator := range values.MapsAt(secret, "generators") {
				if generator["type"] == "railsSecrets" {
					r.add(RailsEnvironment, "", values.StringAt(generator, "env"))
				}
			}
		}
	}
}
