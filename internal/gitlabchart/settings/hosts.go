package settings

import (
	"net/netip"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// IsBareHost reports whether a value has none of the other parts of a URL.
func IsBareHost(value string) bool {
	if strings.ContainsAny(value, "/@?# \t\n") {
		return false
	}
	if !strings.Contains(value, ":") {
		return true
	}

	// A colon is allowed only in an IPv6 address, such as 2001:db8::1 or [2001:db8::1].
	withoutBrackets := strings.TrimSuffix(strings.TrimPrefix(value, "["), "]")
	_, err := netip.ParseAddr(withoutBrackets)
	return err == nil
}

// hostValue is a chart value that must be a bare host.
type hostValue struct {
	path string
	// isUsed optionally tells from the map around the value whether GitLab reads the value.
	isUsed func(section setting) bool
	// allowsPort marks a host that only becomes a part of URLs, where a port behind it works.
	allowsPort bool
	// rest says what to do with the other parts of a URL.
	rest string
	// tls optionally keeps the encryption that a scheme asks for.
	tls    tlsScheme
	source string
}

// tlsScheme is the scheme of a URL that asks for TLS, with the settings that take its place.
type tlsScheme struct {
	prefix   string
	settings string
}

// hostRules report a URL or a port in place of a host, such as "ldaps://ad.example.com". The findings never repeat
// the value, because a URL can hold a password.
//
// The main hosts of databases and the names in global.hosts are left out, because they get the error HostInvalid.
func hostRules() []rule {
	hosts := hostValues()

	rules := make([]rule, len(hosts))
	for i, host := range hosts {
		rules[i] = rule{
			path:       host.path,
			severity:   finding.Warning,
			violatedBy: host.isInvalid,
			problem:    "is used as a host name, so an address with a scheme, port or path reaches no server",
			remedy:     host.remedy(host.tls.prefix != ""),
			hint:       host.hint,
			source:     host.source,
		}
	}
	return rules
}

func hostValues() []hostValue {
	const (
		ldapSource      = "net-ldap gem, connection.rb"
		mailboxSource   = "chart, mailroom's configmap.yaml"
		gitalySource    = "chart, _gitaly.tpl"
		registrySource  = "chart, _registry.tpl"
		workhorseSource = "chart, _workhorse.tpl"
		replicaSource   = "GitLab, load_balancing/load_balancer.rb"

		replicaPort = "serve the replica on the primary's port"
	)
	ldaps := tlsScheme{prefix: "ldaps://", settings: "encryption: simple_tls, usually with port 636"}
	smtps := tlsScheme{prefix: "smtps://", settings: "tls: true and starttls_auto: false, usually with port 465"}
	imaps := tlsScheme{prefix: "imaps://", settings: "ssl: true and startTls: false, usually with port 993"}

	return []hostValue{
		{
			path:   ldapServerPath + ".host",
			isUsed: lacksKey("hosts"),
			rest:   "set port beside it",
			tls:    ldaps,
			source: ldapSource,
		},
		{
			path:   ldapServerPath + ".hosts.*.0", // Each item is a pair of host and port.
			rest:   "set the port as the second item",
			tls:    ldaps,
			source: ldapSource,
		},
		{
			path:   smtpPrefix + "address",
			isUsed: isEnabled,
			rest:   "set port beside it",
			tls:    smtps,
			source: smtpLibrarySource,
		},
		{
			path:   "global.appConfig.incomingEmail.host",
			isUsed: usesIMAP,
			rest:   "set port beside it",
			tls:    imaps,
			source: mailboxSource,
		},
		{
			path:   "global.appConfig.serviceDeskEmail.host",
			isUsed: usesIMAP,
			rest:   "set port beside it",
			tls:    imaps,
			source: mailboxSource,
		},
		{path: "global.psql.load_balancing.hosts.*", rest: replicaPort, source: replicaSource},
		{path: "global.psql.*.load_balancing.hosts.*", rest: replicaPort, source: replicaSource},
		{
			path:   "global.gitaly.host",
			isUsed: lacksKey("address"),
			rest:   "set port and tls.enabled beside it",
			source: gitalySource,
		},
		{
			path:   "global.gitaly.external.*.hostname",
			isUsed: lacksKey("address"),
			rest:   "set port and tlsEnabled beside it",
			source: gitalySource,
		},
		{path: "global.registry.api.host", rest: "set port and protocol beside it", source: registrySource},
		{path: "gitlab.*.registry.api.host", rest: "set port and protocol beside it", source: registrySource},
		{path: "global.workhorse.host", rest: "set port beside it", source: workhorseSource},
		{path: "gitlab.*.workhorse.host", rest: "set port beside it", source: workhorseSource},
		{path: "global.hosts.ssh", rest: "set global.shell.port", source: "GitLab, config/gitlab.yml.example"},
		{path: "global.registry.host", allowsPort: true, rest: "set port beside it", source: registrySource},
		{path: "gitlab.*.registry.host", allowsPort: true, rest: "set port beside it", source: registrySource},
		{
			path:       "global.pages.host",
			allowsPort: true,
			rest:       "set port and https beside it",
			source:     "chart, _pages.tpl",
		},
	}
}

func (h hostValue) remedy(withTLS bool) string {
	remedy := "write only the host, and " + h.rest
	if withTLS {
		remedy += "; in place of " + h.tls.prefix + ", set " + h.tls.settings
	}
	return remedy
}

// hint names the settings of TLS only if the scheme asks for TLS. Other rules match the encryption to the port.
func (h hostValue) hint(host setting) string {
	return h.remedy(h.tls.prefix != "" && strings.HasPrefix(strings.ToLower(host.text()), h.tls.prefix))
}

func (h hostValue) isInvalid(host setting) bool {
	if h.isUsed != nil && !h.isUsed(host.parent()) {
		return false
	}
	if h.allowsPort {
		return strings.Contains(host.text(), "/")
	}
	return !IsBareHost(host.text())
}

// isEnabled reports whether the switch of a map is certainly on.
func isEnabled(section setting) bool {
	enabled := section.child(switchKey)
	return enabled.isTruthy() && !enabled.hasPlaceholder()
}

// lacksKey returns a test of whether a map is without a key, such as one that takes precedence over the host.
func lacksKey(key string) func(setting) bool {
	return func(section setting) bool { return !section.child(key).isTruthy() }
}
