package docs

import (
	_ "embed"
	"regexp"
	"strings"
)

//go:embed conditions.md
var conditions string

var relativeLink = regexp.MustCompile(`\[([^\]]+)\]\(([^):]+)\)`)

// Remedy returns what docs/conditions.md says to do about the reason of a condition, without Markdown; empty if it says nothing.
func Remedy(reason string) string {
	_, section, _ := strings.Cut(conditions, "\n## Reasons\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for line := range strings.Lines(section) {
		reasons, remedy, _ := strings.Cut(strings.TrimPrefix(line, "| "), " | ")
		if strings.HasPrefix(line, "| ") && strings.Contains(reasons, "`"+reason+"`") {
			remedy = relativeLink.ReplaceAllString(strings.TrimRight(remedy, " |\r\n"), "$1 (docs/$2)")
			return strings.ReplaceAll(remedy, "`", "")
		}
	}
	return ""
}
