package settings

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Value returns the value at a dotted path of GitLab's chart, or else its default.
func (r Release) Value(path string) any { return r.root().get(path).value }

// Written returns the value at a dotted path without the chart's default. A null counts as found.
func (r Release) Written(path string) (value any, found bool) {
	value, found = r.effective.Lookup(r.PathOf(path))
	if !found {
		return nil, false
	}
	return value, true
}

// PathOf returns where the values of the release have a dotted path of GitLab's chart.
func (r Release) PathOf(path string) values.Path { return r.root().get(path).writtenAt() }

// Effective returns the values that count as written.
func (r Release) Effective() values.Effective { return r.effective }

// Prefix is the key of GitLab's chart in a chart that wraps it, or empty.
func (r Release) Prefix() values.Path { return r.prefix }

// URL returns the address of the instance, as the chart puts it together.
func (r Release) URL() string {
	hosts := r.root().get("global.hosts")
	name := "gitlab"
	if suffix := hosts.get("hostSuffix").text(); suffix != "" {
		name += "-" + suffix
	}
	host := cmp.Or(hosts.get("gitlab.name").text(), name+"."+cmp.Or(hosts.get("domain").text(), "example.com"))
	scheme := "http"
	_, written := r.Written("global.hosts.https")
	if !written || hosts.get("https").on() || hosts.get("gitlab.https").on() {
		scheme = "https"
	}
	return scheme + "://" + host + r.root().get("global.appConfig.relativeUrlRoot").text()
}
