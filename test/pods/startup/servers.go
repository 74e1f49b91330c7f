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
	config := httpproxy.Config{HTTPProxy: variable("http_proxy"), HTTPSProxy: variable("https_proxy"), NoProxy: variable("no_proxy")}
	return slices.ContainsFunc([]string{"http", "https"}, func(scheme string) bool {
		proxy, _ := config.ProxyFunc()(&url.URL{Scheme: scheme, Host: host})
		return proxy != nil
	})
}

// checkBuckets requires the buckets of gitlab.yml, if the test says which exist.
func (n *namespace) checkBuckets(c *container, settings any) {
	stores, _ := at(settings, "object_store", "objects").(map[string]any)
	for kind, store := range stores {
		bucket := text(at(store, "bucket"))
		if n.Buckets != nil && at(settings, kind, "enabled") != false && !slices.Contains(n.Buckets, bucket) {
			n.fail("store", "bucket "+bucket, c.pod)
		}
	}
}

// checkBackup requires that backup-utility writes to no bucket that it copies, and that it dumps no database through the pooler.
func (n *namespace) checkBackup(c *container) {
	own := []string{"BACKUP_BUCKET_NAME", "TMP_BUCKET_NAME"}
	for name, bucket := range c.Env {
		copied := strings.HasSuffix(name, "_BUCKET_NAME") && !slices.Contains(own, name)
		if copied && (bucket == c.Env[own[0]] || bucket == c.Env[own[1]]) {
			n.fail("store", "for backups apart from "+bucket, c.pod)
		}
	}
	if n.Pooler == "" || !strings.Contains(strings.Join(c.spec.Args, " "), "backup-utility") {
		return
	}
	for name, content := range c.Results {
		if path.Base(name) == "database.yml.erb" && strings.Contains(cmp.Or(c.Env["GITLAB_BACKUP_PGHOST"], content), n.Pooler) {
			n.fail("database", "without the pooler", c.pod)
		}
	}
}
