package docs

import (
	"regexp"
	"slices"
	"strings"
)

var reasonName = regexp.MustCompile("`([A-Z][a-z]+[A-Za-z0-9]*)`")

// Reason is what the manual says of a condition, of the reason of a condition, or of an event.
type Reason struct {
	Name string
	// Text has a paragraph for each place in the manual, without Markdown.
	Text string
}

// Reasons returns those of the GitLab and the Harbor resources.
func Reasons() []Reason {
	var out []Reason
	for _, page := range []struct{ product, path, text string }{
		{"GitLab", "reference/conditions-gitlab.md", gitLabConditions},
		{"Harbor", "reference/conditions-harbor.md", harborConditions},
	} {
		for _, section := range strings.Split(page.text, "\n## ")[1:] {
			title, _, _ := strings.Cut(section, "\n")
			for _, found := range reasonsIn(section) {
				subject := page.product + ", " + strings.ToLower(title[:1]) + title[1:]
				explanation := withoutMarkdown(linksFromRoot(found.Text, page.path))
				found.Text = subject + ": " + explanation + "\nManual: docs/" + page.path
				if i := slices.IndexFunc(out, func(r Reason) bool { return r.Name == found.Name }); i >= 0 {
					out[i].Text += "\n\n" + found.Text
				} else {
					out = append(out, found)
				}
			}
		}
	}
	return out
}

// reasonsIn gives each name in a table the last cell of its row. In the section on reasons, any other name gets its paragraph.
func reasonsIn(section string) []Reason {
	var out []Reason
	add := func(names, text string) {
		for _, match := range reasonName.FindAllStringSubmatch(names, -1) {
			if !slices.ContainsFunc(out, func(r Reason) bool { return r.Name == match[1] }) {
				out = append(out, Reason{Name: match[1], Text: text})
			}
		}
	}
	for line := range strings.Lines(section) {
		row := strings.TrimRight(line, " |\r\n")
		if last := strings.LastIndex(row, " | "); last > 0 && strings.HasPrefix(row, "| `") {
			add(row[:last], row[last+len(" | "):])
		}
	}
	for _, paragraph := range block.FindAllString(section, -1) {
		if strings.HasPrefix(section, "Reasons\n") && !strings.HasPrefix(paragraph, "|") {
			add(paragraph, strings.ReplaceAll(paragraph, "\n", " "))
		}
	}
	return out
}
