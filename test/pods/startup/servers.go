package startup

import (
	"cmp"
	"net/url"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/http/httpproxy"
)

// isProxied asks Go's own rules whether a container would call a host through a proxy. gRPC asks them as for HTTPS.
func (c *container) isProxied(host string) bool {
	variable := func(name string) string { return cmp.Or(c.Env[strings.ToUpper(name)], c.Env[name]) }
	config := httpproxy.Config{
		HTTPProxy:  variable("http_proxy"),
		HTTPSProxy: variable("https_proxy"),
		NoProxy:    variable("no_proxy"),
	}

	return slices.ContainsFunc([]string{"http", "https"}, func(scheme string) bool {
		proxy, _ := config.ProxyFunc()(&url.URL{Scheme: scheme, Host: host})
		return proxy != nil
	})
}

// checkBuckets requires the buckets of gitlab.yml, if the test says which exist.
func (n *namespace) checkBuckets(c *container, settings any) {
	stores, _ := valueAt(settings, "object_store", "objects").(map[string]any)
	for kind, store := range stores {
		bucket := textAt(store, "bucket")
		if n.Buckets != nil && valueAt(settings, kind, "enabled") != false && !slices.Contains(n.Buckets, bucket) {
			n.fail("store", "bucket "+bucket, c.pod)
		}
	}
}

// checkRegistry requires that the registry keeps its images in a bucket or on a persistent volume.
func (n *namespace) checkRegistry(c *container, storage any) {
	drivers := []string{"s3", "s3_v2", "gcs", "azure", "azure_v2"}
	hasBucket := slices.ContainsFunc(drivers, func(driver string) bool { return valueAt(storage, driver) != nil })
	if !hasBucket && !c.persists(textAt(storage, "filesystem", "rootdirectory")) {
		n.fail("store", "images", c.pod)
	}
}

// checkBackupBuckets requires that backup-utility writes to no bucket that it also copies.
func (n *namespace) checkBackupBuckets(c *container) {
	const archives, scratch = "BACKUP_BUCKET_NAME", "TMP_BUCKET_NAME"
	for name, bucket := range c.Env {
		isCopied := strings.HasSuffix(name, "_BUCKET_NAME") && name != archives && name != scratch
		isWritten := bucket == c.Env[archives] || bucket == c.Env[scratch]
		if isCopied && isWritten {
			n.fail("store", "for backups apart from "+bucket, c.pod)
		}
	}
}

// checkBackupDatabase requires that backup-utility dumps no database through the pooler.
func (n *namespace) checkBackupDatabase(c *container) {
	if n.Pooler == "" || !strings.Contains(strings.Join(c.spec.Args, " "), "backup-utility") {
		return
	}

	for name, content := range c.Results {
		connection := cmp.Or(c.Env["GITLAB_BACKUP_PGHOST"], content)
		if path.Base(name) == "database.yml.erb" && strings.Contains(connection, n.Pooler) {
			n.fail("database", "without the pooler", c.pod)
		}
	}
}
