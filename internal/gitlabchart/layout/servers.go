package layout

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	// addressSetting splits a line such as `host: "db"` into the key and the address.
	addressSetting = regexp.MustCompile(`^([ -]*(?:host|port|database): )(.*)$`)
	// redisURL splits a line such as `url: redis://:PASSWORD@redis:6379` in front of the host.
	redisURL = regexp.MustCompile(`^( *(?:url:|URL =) "?rediss?://(?:.*@)?)(.*)$`)
)

// WithServerAddresses returns a configuration file with the addresses of PostgreSQL and Redis from a newer version of
// that file. All other text stays, including the template actions that read passwords from mounted files.
func WithServerAddresses(fileName, text, newerText string) string {
	namesRedis := strings.Contains(text, "redis://") || strings.Contains(text, "rediss://")
	if fileName != DatabaseSettings && !namesRedis {
		return text
	}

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
