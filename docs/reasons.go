package docs

import (
	_ "embed"
	"strings"
)

//go:embed reference/conditions-gitlab.md
var gitLabConditions string

//go:embed reference/conditions-harbor.md
var harborConditions string

// Remedy returns what the manual says to do about the reason of a GitLab resource's condition, without Markdown; empty if it says nothing.
func Remedy(reason string) string {
	return remedy("reference/conditions-gitlab.md", gitLabConditions, reason)
}

// HarborRemedy is Remedy for the Harbor kinds.
func HarborRemedy(reason string) string {
	return remedy("reference/conditions-harbor.md", harborConditions, reason)
}

func remedy(page, text, reason string) string {
	_, section, _ := strings.Cut(text, "\n## Reasons\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for line := range strings.Lines(section) {
		reasons, remedy, _ := strings.Cut(strings.TrimPrefix(line, "| "), " | ")
		if strings.HasPrefix(line, "| ") && strings.Contains(reasons, "`"+reason+"`") {
			return withoutMarkdown(linksFromRoot(strings.TrimRight(remedy, " |\r\n"), page))
		}
	}
	return ""
}
