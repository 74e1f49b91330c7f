package gitlabchart

import (
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxHostFieldDepth is the depth of an Ingress's rules[0].host below its spec. A deeper "host" can name a backend, as
// in the destination of an Istio VirtualService.
const maxHostFieldDepth = 3

// gitLabHostnames returns the names under which a route can serve GitLab: the host of its URL, without and with the
// port, and the hostnameOverride that the chart's routes use behind a proxy.
func gitLabHostnames(release settings.Release) []string {
	var hostnames []string

	// A URL with a variable such as ${DOMAIN} does not parse, which leaves the hostname unknown.
	if address, err := url.Parse(release.URL()); err == nil {
		hostnames = append(hostnames, address.Hostname(), address.Host)
	}

	if override, _ := release.Value("global.hosts.gitlab.hostnameOverride").(string); override != "" {
		hostnames = append(hostnames, override)
	}
	return hostnames
}

// servesHost reports whether a route of any kind may accept requests for one of the hostnames. If a name on either
// side is unknown it returns true, so that a working route is not reported as missing.
func servesHost(route *unstructured.Unstructured, hostnames []string) bool {
	if len(hostnames) == 0 || values.Unknown(hostnames[0]) {
		return true
	}

	var patterns []string
	for path, value := range values.All[string](route.Object["spec"], nil) {
		if isHostField(path) {
			patterns = append(patterns, strings.ToLower(value))
		}
	}
	if len(patterns) == 0 {
		return true // A route without hosts accepts all of them.
	}

	return slices.ContainsFunc(patterns, func(pattern string) bool {
		return matchesHostname(pattern, hostnames) || values.Unknown(pattern)
	})
}

// isHostField reports whether a path below a route's spec holds a hostname that the route serves.
func isHostField(path values.Path) bool {
	if len(path) == 0 {
		return false
	}

	firstKey := path[0]
	lastKey := path[len(path)-1]
	switch {
	case firstKey == "hostnames", firstKey == "hosts": // HTTPRoute, Istio VirtualService
		return true
	case lastKey == "fqdn": // Contour HTTPProxy
		return true
	case lastKey == "host": // Ingress, OpenShift Route
		return len(path) <= maxHostFieldDepth
	}
	return false
}

// matchesHostname reports whether a pattern, such as "gitlab.example.com" or "*.example.com", matches any hostname.
func matchesHostname(pattern string, hostnames []string) bool {
	suffix, isWildcard := strings.CutPrefix(pattern, "*")
	for _, hostname := range hostnames {
		if strings.EqualFold(hostname, pattern) {
			return true
		}
		if isWildcard && strings.HasSuffix(strings.ToLower(hostname), suffix) {
			return true
		}
	}
	return false
}
