package layout

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// WorkhorseSettings is the configuration file of Workhorse, by its key in the ConfigMap.
const WorkhorseSettings = "workhorse-config.toml.tpl"

var (
	// addressSetting splits a line such as `host: "db"` into the key and the address.
	addressSetting = regexp.MustCompile(`^([ -]*(?:host:|port:|database:|DB =|Sentinel =|SentinelMaster =) )(.*)$`)
	// redisURL splits a line such as `url: redis://:PASSWORD@redis:6379` in front of the host.
	redisURL = regexp.MustCompile(`^( *(?:url:|URL =) "?rediss?://(?:.*@)?)(.*)$`)
	// absolutePath matches a path such as /etc/gitlab/redis/redis-password, with the quote or space before it.
	absolutePath = regexp.MustCompile(`["' ]/[\w.-]+/[\w./-]+`)
	// protocolSetting matches the settings without which an address does not work: TLS, Sentinel, and whether the URL
	// of Redis has a password.
	protocolSetting = regexp.MustCompile(`rediss?://|:[<{]|sentinels:|Sentinel =|sslmode: .*`)
	// userSetting matches the user of PostgreSQL, and the user in a URL of Redis.
	userSetting = regexp.MustCompile(`username: .*|://[\w.-]+(?::[<{]|@)`)
	// workhorseRedis matches the section [redis] of Workhorse, with the sections for its TLS and its tokens, such as
	// [Sentinel.tls] and [redis.credentials_provider.azure].
	workhorseRedis = regexp.MustCompile(`(?m)^\[redis\](?:\s*\n *(?:\w+ = .*|\[(?:redis|Sentinel)\.[\w.]+\]))*`)
)

// WithServerAddresses returns a configuration file that reaches the PostgreSQL and Redis of a newer version of that
// file, and needs no further mount. The file stays as it is if it names neither server, or if that is not possible.
//
// The function hasOtherSecret reports whether the old pods fill a path from another Secret or key than the new pods.
func WithServerAddresses(fileName, text, newerText string, hasOtherSecret func(path string) bool) string {
	// Workhorse has all its settings in one file, and the others, such as its port, must suit the old pod.
	if section := workhorseRedis.FindString(text); section != "" {
		updated := withNewerConnection(section, workhorseRedis.FindString(newerText), hasOtherSecret)
		return strings.Replace(text, section, updated, 1)
	}

	namesRedis := strings.Contains(text, "redis://") || strings.Contains(text, "rediss://")
	if fileName != DatabaseSettings && !namesRedis {
		return text
	}
	return withNewerConnection(text, newerText, hasOtherSecret)
}

// withNewerConnection takes as much of a connection's newer settings as works with the old mounts.
func withNewerConnection(text, newerText string, hasOtherSecret func(path string) bool) string {
	if newerText == "" {
		return text
	}

	oldPaths, newPaths := findPaths(text), findPaths(newerText)
	needsOtherPath := slices.ContainsFunc(newPaths, func(path string) bool { return !slices.Contains(oldPaths, path) })

	sameProtocol := haveSameMatches(protocolSetting, text, newerText)
	sameUsers := haveSameMatches(userSetting, text, newerText)
	userLacksPassword := !sameUsers && slices.ContainsFunc(newPaths, hasOtherSecret)

	switch {
	case !needsOtherPath && !userLacksPassword:
		return newerText
	case !sameProtocol || needsOtherPath && !sameUsers:
		return text
	default:
		return copyAddresses(text, newerText)
	}
}

func findPaths(text string) []string {
	paths := absolutePath.FindAllString(text, -1)
	for i, match := range paths {
		paths[i] = strings.TrimLeft(match, `"' `)
	}
	return paths
}

// haveSameMatches ignores the order and the number of the matches.
func haveSameMatches(setting *regexp.Regexp, text, newerText string) bool {
	distinctMatches := func(content string) []string {
		matches := setting.FindAllString(content, -1)
		slices.Sort(matches)
		return slices.Compact(matches)
	}
	return slices.Equal(distinctMatches(text), distinctMatches(newerText))
}

// copyAddresses replaces only the addresses. The template actions that read passwords from mounted files stay.
func copyAddresses(text, newerText string) string {
	lines := strings.Split(text, "\n")
	newer := findAddresses(strings.Split(newerText, "\n"))
	for place, setting := range findAddresses(lines) {
		if replacement, found := newer[place]; found {
			lines[setting.line] = setting.prefix + replacement.address
		}
	}
	return strings.Join(lines, "\n")
}

// addressLine is a line of a configuration file that ends in a part of a server's address.
type addressLine struct {
	line    int
	prefix  string
	address string
}

// findAddresses indexes the addresses by their section, key and occurrence, such as "main: host: 1".
// The files are templates, so they cannot be parsed as YAML or TOML.
func findAddresses(lines []string) map[string]addressLine {
	addresses := map[string]addressLine{}
	occurrences := map[string]int{}
	section := ""

	for i, line := range lines {
		parts := addressSetting.FindStringSubmatch(line)
		if parts == nil {
			parts = redisURL.FindStringSubmatch(line)
		}
		if parts == nil {
			if opensSection(lines, i) {
				section = strings.TrimSpace(line)
			}
			continue
		}

		key := section + " " + strings.Fields(strings.TrimLeft(line, " -"))[0]
		occurrences[key]++
		place := fmt.Sprintf("%s %d", key, occurrences[key])
		addresses[place] = addressLine{line: i, prefix: parts[1], address: parts[2]}
	}
	return addresses
}

// opensSection reports whether the next line is indented further.
func opensSection(lines []string, i int) bool {
	indentation := func(line string) int { return len(line) - len(strings.TrimLeft(line, " -")) }
	hasText := strings.TrimSpace(lines[i]) != ""
	return hasText && i+1 < len(lines) && indentation(lines[i+1]) > indentation(lines[i])
}
