package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	ldapServerPath   = "global.appConfig.ldap.servers.*"
	ldapConfigSource = "GitLab, lib/gitlab/auth/ldap/config.rb"
)

// The well-known ports of an LDAP server.
const (
	ldapPort  = "389" // Starts in plain text, and can switch to TLS with StartTLS.
	ldapsPort = "636" // Expects TLS from the first byte.
)

// ldapRules report mistakes in the settings of an LDAP server. The chart passes these settings on unchecked, so a
// mistake otherwise shows only when users cannot sign in.
func ldapRules() []rule {
	return []rule{
		{
			path:       ldapServerPath + ".encryption",
			severity:   finding.Error,
			storedKey:  keyLDAPEncryption,
			violatedBy: isUnknownEncryption,
			problem:    "unknown encryption, so every LDAP sign-in fails",
			remedy:     `use "simple_tls", "start_tls" or "plain"`,
			source:     "omniauth-ldap, adaptor.rb",
		},
		{
			path:        ldapServerPath + ".encryption",
			severity:    finding.Error,
			preventive:  true,
			storedKey:   keyLDAPUpperCase,
			violatedBy:  isMiscapitalizedEncryption,
			problem:     "has upper-case letters, so GitLab looks up users without encryption",
			remedy:      "write it in lower case",
			alternative: `write "plain" to do without encryption`,
			source:      ldapConfigSource,
		},
		{
			path:           ldapServerPath + ".port",
			severity:       finding.Warning,
			dependsOnUnset: true,
			violatedBy:     isLDAPSPortWithoutTLS,
			problem:        "port 636 expects TLS from the first byte, so LDAP sign-in fails",
			remedy:         "set encryption: simple_tls",
			source:         ldapConfigSource,
		},
		{
			path:        ldapServerPath + ".port",
			severity:    finding.Warning,
			violatedBy:  isLDAPPortWithTLS,
			problem:     "port 389 does not begin with TLS, so LDAP sign-in fails",
			remedy:      "set encryption: start_tls",
			alternative: "use port 636",
			source:      ldapConfigSource,
		},
		{
			path:       ldapServerPath + ".user_filter",
			severity:   finding.Error,
			storedKey:  keyLDAPFilter,
			violatedBy: isInvalidUserFilter,
			problem:    "is not an LDAP filter, so LDAP sign-in cannot be set up",
			remedy:     "check the parentheses, as in (&(objectClass=person)(memberOf=cn=gitlab,dc=example,dc=com))",
			source:     ldapConfigSource,
		},
		requiredLDAPKeyRule("host", "hosts"),
		requiredLDAPKeyRule("base"),
		requiredLDAPKeyRule("uid"),
		{
			path:       ldapServerPath + ".*",
			severity:   finding.Warning,
			violatedBy: func(field setting) bool { return suggestLDAPKey(field.key()) != "" },
			hint:       func(field setting) string { return finding.DidYouMean(suggestLDAPKey(field.key())) },
			problem:    "GitLab ignores this key of an LDAP server",
			remedy:     "correct its spelling",
			source:     "GitLab, config/gitlab.yml.example",
		},
	}
}

// requiredLDAPKeyRule requires every server to have one of the keys. The message names the first.
func requiredLDAPKeyRule(keys ...string) rule {
	return rule{
		path:           ldapServerPath,
		severity:       finding.Warning,
		dependsOnUnset: true,
		violatedBy:     func(server setting) bool { return lacksLDAPKey(server, keys) },
		problem:        "has no " + keys[0] + ", so LDAP sign-in fails",
		remedy:         "set " + keys[0],
		source:         ldapConfigSource,
	}
}

// lacksLDAPKey reports whether a server has settings, but none of the keys. A misspelled key counts as present,
// because it gets a finding of its own.
func lacksLDAPKey(server setting, keys []string) bool {
	fields := mapOf(server.value)
	for key, value := range fields {
		if value == nil {
			continue
		}
		if slices.Contains(keys, key) || slices.Contains(keys, suggestLDAPKey(key)) {
			return false
		}
	}
	return len(fields) > 0
}

// isUnknownEncryption is true for a value such as "starttls", which is not a method in any capitalization.
func isUnknownEncryption(encryption setting) bool {
	return !encryption.isFalse() && !isEncryptionMethod(strings.ToLower(encryption.text()))
}

// isMiscapitalizedEncryption is true for a value such as "START_TLS", with which user lookups fall back to plain text.
// For "PLAIN" that makes no difference.
func isMiscapitalizedEncryption(encryption setting) bool {
	lowerCase := strings.ToLower(encryption.text())
	return lowerCase != encryption.text() && lowerCase != "plain" && isEncryptionMethod(lowerCase)
}

// isEncryptionMethod reports whether GitLab knows a method. It reads the former names "ssl" and "tls" as "simple_tls"
// and "start_tls".
func isEncryptionMethod(name string) bool {
	return isOneOf(name, "simple_tls", "start_tls", "plain", "ssl", "tls")
}

// isLDAPSPortWithoutTLS reports whether GitLab would start in plain text on the port that expects TLS.
func isLDAPSPortWithoutTLS(port setting) bool {
	return port.text() == ldapsPort && isOneOf(encryptionMethod(port.parent()), "", "plain", "start_tls", "tls")
}

// isLDAPPortWithTLS reports whether GitLab would start with TLS on the port that expects plain text.
func isLDAPPortWithTLS(port setting) bool {
	return port.text() == ldapPort && isOneOf(encryptionMethod(port.parent()), "simple_tls", "ssl")
}

// encryptionMethod returns a server's "encryption", or else the value of that setting's former key, "method".
func encryptionMethod(server setting) string {
	if encryption := server.get("encryption"); encryption.isTruthy() {
		return encryption.text()
	}
	return server.get("method").text()
}

func isInvalidUserFilter(filter setting) bool {
	isBlank := !filter.isTruthy() || strings.TrimSpace(filter.text()) == ""
	return !isBlank && !isLDAPFilter(filter.text())
}

// suggestLDAPKey corrects a misspelled key of a server, such as bindDn for bind_dn. It returns "" for a known key, and
// for a key that resembles none, because newer releases of GitLab add keys.
func suggestLDAPKey(key string) string {
	known := []string{
		"active_directory",
		"admin_group",
		"allow_username_or_email_login",
		"attributes",
		"base",
		"bind_dn",
		"block_auto_created_users",
		"ca_file",
		"encryption",
		"external_groups",
		"group_base",
		"host",
		"hosts",
		"label",
		"lowercase_usernames",
		"method",
		"password",
		"port",
		"smartcard_auth",
		"ssl_version",
		"sync_name",
		"sync_ssh_keys",
		"timeout",
		"tls_options",
		"uid",
		"user_filter",
		"verify_certificates",
	}

	if slices.Contains(known, key) {
		return ""
	}
	return finding.Nearest(key, known)
}
