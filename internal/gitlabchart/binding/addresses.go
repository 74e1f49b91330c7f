package binding

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// hostPattern captures a host name or an IPv4 address.
const hostPattern = `([a-zA-Z0-9][\w.-]*)`

var (
	// hostInText captures the host of a URL such as redis://cache:6379 in its first group. Its second group captures
	// the host of a setting in TOML or in a connection string, such as host = 'db'.
	hostInText = regexp.MustCompile(`\b[a-z]+:///?(?:[^@/\s"']*@)?` + hostPattern + `|\bhost ?= ?["']?` + hostPattern)
	// hostSettingName matches the name of a setting that holds a host, such as "hosts" or "gitaly_address".
	hostSettingName = regexp.MustCompile(`(?i)(^|_)(hosts?|hostname|addr|address|addresses)$`)
	// hostAndPort matches a value that is only a host with an optional port, such as "cache:6379".
	hostAndPort = regexp.MustCompile(`^` + hostPattern + `(?::\d+)?$`)
	// podOrdinal matches the number that ends the name of a StatefulSet's pod, as in "gitaly-0".
	podOrdinal = regexp.MustCompile(`-\d+$`)
)

// Address is a Service in the release's namespace that a component of GitLab is configured to connect to.
type Address struct {
	// Service is the name of the Service, such as "cache".
	Service string
	// Host is the host name in the configuration, such as "cache.prod.svc".
	Host string
	// Client is the component that connects, such as webservice.
	Client string
	// Provided means that the Service is an object of the release.
	Provided bool
}

// findAddresses lists the Services that the pods of a release connect to, according to their configuration files and
// environment variables. The list is sorted, and has one item for each pair of a Service and a client.
// A host name without a domain counts as a Service.
func (r *reader) findAddresses(clients []client) []Address {
	var addresses []Address
	for _, c := range clients {
		for _, host := range c.findHosts() {
			service := r.serviceOf(host)
			if service == "" {
				continue
			}

			provided := r.findObject("Service", service) != nil
			addresses = append(addresses, Address{Service: service, Host: host, Client: c.app, Provided: provided})
		}
	}

	slices.SortStableFunc(addresses, func(a, b Address) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Client, b.Client))
	})
	return slices.CompactFunc(addresses, func(a, b Address) bool {
		return a.Service == b.Service && a.Client == b.Client
	})
}

// serviceOf returns the Service in the release's namespace that a host name resolves to, or "".
// In the namespace prod, "cache.prod" and "node-0.cache.prod.svc" both resolve to the Service "cache".
func (r *reader) serviceOf(host string) string {
	if _, err := netip.ParseAddr(host); err == nil {
		return ""
	}

	shortHost := r.normalizeHost(host)
	if shortHost == "localhost" || shortHost == unknownOutput {
		return ""
	}

	pod, service, hasDot := strings.Cut(shortHost, ".")
	switch {
	case !hasDot:
		return shortHost
	case strings.Contains(service, "."):
		return ""
	case strings.Contains(host, r.serviceDomain()):
		return service
	}

	// Without the namespace, POD.SERVICE looks like any external host, so both parts must be plausible.
	isKnownService := r.findObject("Service", service) != nil || slices.Contains(r.removedServices, service)
	if isKnownService && podOrdinal.MatchString(pod) {
		return service
	}
	return ""
}

// findHosts returns the sorted host names in the pod's configuration files and environment variables.
func (c client) findHosts() []string {
	var hosts []string
	for _, file := range c.files {
		hosts = append(hosts, file.hosts()...)
	}

	for _, container := range c.pod.Containers() {
		for _, variable := range values.MapsAt(container.Spec, "env") {
			hosts = appendHosts(hosts, values.StringAt(variable, "name"), values.StringAt(variable, "value"))
		}
	}

	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// findHosts returns the host names in a file. A file that is neither YAML nor JSON is searched line by line.
func (f *configFile) findHosts() []string {
	var hosts []string
	if f.settings != nil {
		for path, text := range values.All[string](f.settings, nil) {
			hosts = appendHosts(hosts, lastKey(path), text)
		}
		return hosts
	}

	for line := range strings.Lines(templateTag.ReplaceAllString(f.text, "")) {
		isComment := strings.HasPrefix(strings.TrimSpace(line), "#")
		if !isComment {
			hosts = appendHosts(hosts, "", line)
		}
	}
	return hosts
}

// appendHosts appends the host names in the value of a setting or an environment variable.
func appendHosts(hosts []string, name, value string) []string {
	// A bare word is a host only if the name says so: "host: db" counts, and "user: db" does not.
	if match := hostAndPort.FindStringSubmatch(value); match != nil && hostSettingName.MatchString(name) {
		hosts = append(hosts, match[1])
	}

	// Most values have no address, and this test is cheaper than the regular expression.
	if !strings.Contains(value, "://") && !strings.Contains(value, "host") {
		return hosts
	}

	for _, match := range hostInText.FindAllStringSubmatch(value, -1) {
		isLocalPath := strings.HasPrefix(match[0], "file:") || strings.HasPrefix(match[0], "unix:")
		if !isLocalPath {
			hosts = append(hosts, match[1]+match[2]) // Only one of the groups matches.
		}
	}
	return hosts
}

// lastKey returns the last key of a path that is not a list index, such as "hosts" for load_balancing.hosts[0].
func lastKey(path values.Path) string {
	for _, key := range slices.Backward(path) {
		if strings.Trim(key, "0123456789") != "" {
			return key
		}
	}
	return ""
}
