package gitops

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// forgeAccount finds the account in an address of GitHub or GitLab, their pages or their registries.
var forgeAccount = regexp.MustCompile(`//(?:([\w-]+)\.git(?:hub|lab)\.io|(?:ghcr\.io|raw\.githubusercontent\.com|github\.com|(?:registry\.)?gitlab\.com)/([\w-]+))`)

// isNamesake reports whether a chart of a folder, which a range of versions selects, is another publisher's chart of the same name: the
// repository belongs to an account that the chart never mentions, and the chart names another one. Any other address may be a mirror's.
func isNamesake(found *chart.Chart, q chart.Query) bool {
	account := forgeAccount.FindStringSubmatch(strings.ToLower(q.Repository))
	isPinned := q.Tag != "" || chart.IsVersion(q.Version)
	if found == nil || isPinned || account == nil || account[2] == "api" { // GitLab's API has the number of a project instead.
		return false
	}
	var about string
	for _, f := range found.Files() {
		if f.Name == "Chart.yaml" || f.Name == "README.md" {
			about += strings.ToLower(string(f.Data)) + "\n"
		}
	}
	named := forgeAccount.FindAllStringSubmatch(about, -1)
	return len(named) > 0 && !slices.ContainsFunc(named, func(other []string) bool { return other[1]+other[2] == account[1]+account[2] })
}
