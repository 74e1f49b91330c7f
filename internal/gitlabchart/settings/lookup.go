package settings

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Value returns the value that GitLab's chart sees at a dotted path, such as "global.psql.host". That is the release's
// own value, or else the chart's default, or else nil.
func (r Release) Value(path string) any {
	return r.root().get(path).value
}

// Written returns the value that the release sets at a dotted path, ignoring the chart's default.
// An explicit null counts as found.
func (r Release) Written(path string) (value any, found bool) {
	value, found = r.effective.Lookup(r.PathOf(path))
	if !found {
		return nil, false
	}
	return value, true
}

// PathOf translates a dotted path of GitLab's chart into a path in the Effective values. If a wrapper chart includes
// GitLab's chart as "forge", then "gitlab.sidekiq.queues" becomes forge.gitlab.sidekiq.queues.
func (r Release) PathOf(path string) values.Path {
	return r.root().get(path).effectivePath()
}

// Effective returns the values that the release sets, each with its origin, and without the chart's defaults.
func (r Release) Effective() values.Effective {
	return r.effective
}

// Prefix returns the key of GitLab's chart in a wrapper chart. It is empty without a wrapper.
func (r Release) Prefix() values.Path {
	return r.prefix
}

// URL returns the address of the GitLab instance as the chart builds it, such as "https://gitlab.example.com".
// It also works for a Release that was created without the chart's defaults.
func (r Release) URL() string {
	hosts := r.root().get("global.hosts")

	host := hosts.get("gitlab.name").text()
	if host == "" {
		subdomain := "gitlab"
		if suffix := hosts.get("hostSuffix").text(); suffix != "" {
			subdomain += "-" + suffix
		}
		host = subdomain + "." + cmp.Or(hosts.get("domain").text(), "example.com")
	}

	// HTTPS is the default. If it is turned off for all hosts, it can still be turned on for GitLab's.
	scheme := "https"
	_, isHTTPSSet := r.Written("global.hosts.https")
	if isHTTPSSet && !hosts.get("https").isTruthy() && !hosts.get("gitlab.https").isTruthy() {
		scheme = "http"
	}

	urlRoot := r.root().get("global.appConfig.relativeUrlRoot").text()
	return scheme + "://" + host + urlRoot
}
