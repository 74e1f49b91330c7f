package binding

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// normalizeHost returns the shortest form of a host name, so that two names of one Service compare as equal.
// In the namespace prod, "Redis.prod.svc" and "redis.prod.svc.cluster.local" both become "redis".
func (r *reader) normalizeHost(host string) string {
	host = r.withoutClusterDomain(strings.ToLower(host))
	for _, suffix := range []string{".", ".cluster.local", ".svc", "." + r.namespace} {
		host = strings.TrimSuffix(host, suffix)
	}
	return host
}

// withoutClusterDomain removes everything after ".svc" from a host name in the release's namespace.
// It returns other host names unchanged.
func (r *reader) withoutClusterDomain(host string) string {
	domain := r.serviceDomain()
	if service, _, found := strings.Cut(host, domain+"."); found {
		return service + domain
	}
	return host
}

// serviceDomain returns the DNS suffix of the Services in the release's namespace, such as ".prod.svc".
func (r *reader) serviceDomain() string {
	return "." + r.namespace + ".svc"
}

// parseURL parses a URL from a configuration file. An invalid URL gives the zero URL, which has no host.
// Placeholders are kept, so the host of redis://${HOST}:6379 is as comparable as a host in a setting of its own.
func parseURL(rawURL string) url.URL {
	// Only digits are valid in every part of a URL.
	const numberFormat = "73519046%04d"

	var replacements []string
	withNumbers := values.ReplacePlaceholders(rawURL, func(placeholder string) string {
		number := fmt.Sprintf(numberFormat, len(replacements))
		replacements = append(replacements, number, placeholder)
		return number
	})

	parsed, err := url.Parse(withNumbers)
	if err != nil {
		return url.URL{}
	}

	restorer := strings.NewReplacer(replacements...)
	parsed.Host = restorer.Replace(parsed.Host)
	parsed.Path = restorer.Replace(parsed.Path)
	parsed.Opaque = restorer.Replace(parsed.Opaque)
	return *parsed
}

// parseURLWithCredentials is like parseURL, but also returns the zero URL if a part of an unescaped password may have
// been parsed as something else. For example, the path of postgres://u:1/hunter2@b/gitlab would reveal "hunter2".
func parseURLWithCredentials(rawURL string) url.URL {
	parsed := parseURL(rawURL)
	if strings.Contains(parsed.Path+parsed.Fragment, "@") {
		return url.URL{}
	}

	// An "@" is legitimate in a parameter, as in /database?user=name@server, which Azure requires.
	beforeAtSign, _, hasAtSign := strings.Cut(parsed.RawQuery, "@")
	isInParameter := parsed.Path != "" && strings.Contains(beforeAtSign, "=")
	if hasAtSign && !isInParameter {
		return url.URL{}
	}
	return parsed
}
