package values

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// hostWithLogin captures the password of an address without a scheme, as in user:SECRET@db:5432.
	hostWithLogin = regexp.MustCompile(`^\s*[^\s:/]*:(.+)@[^\s@]*\s*$`)
	// noLogin matches the other texts of that form: a URL, a placeholder for the password, an image with a digest,
	// a mail address, and a Git repository with a revision.
	noLogin = regexp.MustCompile(`^[^:]*:(?://|\$[{(]|\{\{|<[^>]*>@)|@sha256:|^mailto:|^git@`)
	// portWithPath matches the start of an address such as registry:5000/@scope.
	portWithPath = regexp.MustCompile(`^[^:]*:\d+/`)
)

// holdsHost reports whether the name of a value shows that it is the address of a server, as REDIS_HOST does.
// Elsewhere, the form of a login has other meanings, as in the IAM member user:alice@example.com.
func (p place) holdsHost() bool {
	words := []string{
		"host", "hostname", "domain", "server", "address", "addr", "endpoint", "proxy", "url", "uri", "dsn",
	}
	return slices.ContainsFunc(words, func(word string) bool {
		plural, found := strings.CutPrefix(p.lastWord, word)
		return found && (plural == "" || plural == "s" || plural == "es")
	})
}

// findInHost returns the password in an address without a scheme.
func (p place) findInHost(address string) []span {
	if !strings.Contains(address, "@") || noLogin.MatchString(address) {
		return nil
	}

	// A host has no path, so "7/" is the start of its password.
	mayHavePath := !strings.HasPrefix(p.lastWord, "host")
	if mayHavePath && portWithPath.MatchString(address) {
		return nil
	}

	match := hostWithLogin.FindStringSubmatchIndex(address)
	if match == nil {
		return nil
	}

	start, end := match[2], match[3]
	password := span{start: start, end: end, secret: address[start:end], evidence: certain}

	// A copy of a short password is only found together with its user.
	if len(password.secret) < minSecret {
		password.secret = strings.TrimSpace(address[:end])
	}
	return []span{password}
}
