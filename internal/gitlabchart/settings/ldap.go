package settings

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	ldapServer = "global.appConfig.ldap.servers.*."
	ldapConfig = "GitLab, lib/gitlab/auth/ldap/config.rb"
)

func ldapRules() []rule {
	return []rule{
		{
			at:       ldapServer + "encryption",
			severity: finding.Error,
			key:      keyLDAPEncryption,
			broken:   when(func(s setting) bool { return !s.off() && !isEncryption(strings.ToLower(s.text())) }),
			problem:  "unknown encryption, so every LDAP sign-in fails",
			remedy:   `use "simple_tls", "start_tls" or "plain"`,
			source:   "omniauth-ldap, adaptor.rb",
		},
		{
			at:       ldapServer + "encryption",
			severity: finding.Warning,
			broken: when(func(s setting) bool {
				lower := strings.ToLower(s.text())
				return lower != s.text() && lower != "plain" && isEncryption(lower)
			}),
			problem: "has upper-case letters, so GitLab looks up users without encryption",
			remedy:  "write it in lower case",
			source:  ldapConfig,
		},
		{
			at:       ldapServer + "port",
			severity: finding.Warning,
			absent:   true,
			broken: when(func(s setting) bool {
				return s.text() == "636" && oneOf(encryptionOf(s), "", "plain", "start_tls", "tls")
			}),
			problem: "port 636 expects TLS from the first byte, so LDAP sign-in fails",
			remedy:  "set encryption: simple_tls",
			source:  ldapConfig,
		},
		{
			at:       ldapServer + "port",
			severity: finding.Warning,
			broken: when(func(s setting) bool {
				return s.text() == "389" && oneOf(encryptionOf(s), "simple_tls", "ssl")
			}),
			problem:     "port 389 does not begin with TLS, so LDAP sign-in fails",
			remedy:      "set encryption: start_tls",
			alternative: "use port 636",
			source:      ldapConfig,
		},
		{
			at:       ldapServer + "user_filter",
			severity: finding.Error,
			key:      keyLDAPFilter,
			broken: when(func(s setting) bool {
				return s.on() && strings.TrimSpace(s.text()) != "" && !isFilter(s.text())
			}),
			problem: "is not an LDAP filter, so LDAP sign-in cannot be set up",
			remedy:  "check the parentheses, as in (&(objectClass=person)(memberOf=cn=gitlab,dc=example,dc=com))",
			source:  ldapConfig,
		},
		requiredOfServer("host", "hosts"),
		requiredOfServer("base"),
		requiredOfServer("uid"),
		{
			at:       ldapServer + "*",
			severity: finding.Warning,
			broken: func(s setting) (bool, string) {
				meant := meantLDAPKey(s.key())
				return meant != "", finding.DidYouMean(meant)
			},
			problem: "GitLab ignores this key of an LDAP server",
			remedy:  "correct its spelling",
			source:  "GitLab, config/gitlab.yml.example",
		},
	}
}

// requiredOfServer is the rule that a server has one of some keys. A misspelled one has a finding of its own.
func requiredOfServer(keys ...string) rule {
	return rule{
		at:       strings.TrimSuffix(ldapServer, "."),
		severity: finding.Warning,
		absent:   true,
		broken: when(func(s setting) bool {
			for key, value := range mapOf(s.value) {
				if value != nil && (oneOf(key, keys...) || oneOf(meantLDAPKey(key), keys...)) {
					return false
				}
			}
			return s.on() && mapOf(s.value) != nil
		}),
		problem: "has no " + keys[0] + ", so LDAP sign-in fails",
		remedy:  "set " + keys[0],
		source:  ldapConfig,
	}
}

// isEncryption includes the former names ssl and tls, which GitLab translates.
func isEncryption(name string) bool {
	return oneOf(name, "simple_tls", "start_tls", "plain", "ssl", "tls")
}

// encryptionOf returns the encryption of the server that a setting belongs to. Its former key is method.
func encryptionOf(s setting) string {
	if encryption := s.sibling("encryption"); encryption.on() {
		return encryption.text()
	}
	return s.sibling("method").text()
}

// meantLDAPKey returns the key of a server that an unknown one is nearly. Newer releases add keys,
// so no other is reported.
func meantLDAPKey(key string) string {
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
	if oneOf(key, known...) {
		return ""
	}
	return schema.Nearest(key, known)
}

// comparison matches as much of one as there is, since net-ldap goes on behind that. It takes any
// value without parentheses: releases of net-ldap differ in the characters that they allow.
var comparison = regexp.MustCompile(`^\s*(?:[-\w:.]*\w\s*(?:(?:<=|>=|!=|:=|=)([^()]+)?)?)?`)

// maxFilter is the length of the longest filter that is checked.
const maxFilter = 16 << 10

// isFilter reports whether net-ldap may parse a filter. It is more lenient than RFC 4515 and Go's
// libraries: it skips white space, needs no outer parentheses and ignores what follows the filter.
func isFilter(text string) bool {
	p := filterParser{rest: text}
	return len(text) > maxFilter || p.comparison() || p.group()
}

type filterParser struct{ rest string }

func (p *filterParser) take(token string) bool {
	rest, found := strings.CutPrefix(strings.TrimSpace(p.rest), token)
	if found {
		p.rest = rest
	}
	return found
}

func (p *filterParser) comparison() bool {
	found := comparison.FindStringSubmatch(p.rest)
	p.rest = p.rest[len(found[0]):]
	return found[1] != ""
}

func (p *filterParser) group() bool {
	if !p.take("(") {
		return false
	}

	parsed := false
	switch {
	case p.take("&"), p.take("|"):
		for p.group() {
			parsed = true
		}
	case p.take("!"):
		parsed = p.group()
	default:
		parsed = p.comparison()
	}

	return parsed && p.take(")")
}
