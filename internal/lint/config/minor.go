package config

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// countMinorWarnings keeps a report short by replacing its minor warnings with a note that counts them.
// A minor warning is true, but correcting it would change little or is up to the publisher of a chart.
func (c *Config) countMinorWarnings(result *lint.Result) {
	important := c.importantFindings(result)

	hidden := map[findingKey]bool{}
	for _, entry := range result.Entries {
		entry.Hide(lint.Minor, func(_ int, f lint.Finding) bool {
			key := newFindingKey(f)
			if important[key] {
				return false
			}
			hidden[key] = true
			return true
		})
	}

	if len(hidden) > 0 {
		result.Notes = append(result.Notes, minorWarningsNote(hidden))
	}
}

// findingKey identifies one problem in a file, which several releases may report.
type findingKey struct {
	position repo.Position
	code     finding.Code
	topic    string
}

func newFindingKey(f lint.Finding) findingKey {
	return findingKey{position: f.Position, code: f.Code, topic: f.Topic}
}

// importantFindings returns the findings that stay in the report. A problem that is minor for one release
// can matter to another, in which case it stays for both.
func (c *Config) importantFindings(result *lint.Result) map[findingKey]bool {
	important := map[findingKey]bool{}
	for _, entry := range result.Entries {
		// The operator's own resources must get the same warnings here as from its webhook.
		isOperatorRelease := entry.Release != nil && entry.Release.GitOps == nil

		for _, f := range entry.Findings {
			isMinor := f.Minor && f.Severity == finding.Warning && f.Unchecked == ""
			hasConfiguredSeverity := c.configuredLevel(f) != ""
			if !isMinor || isOperatorRelease || hasConfiguredSeverity {
				important[newFindingKey(f)] = true
			}
		}
	}

	return important
}

// minorWarningsNote tells the user how many warnings of each code were hidden, and how to list them.
func minorWarningsNote(hidden map[findingKey]bool) string {
	countByCode := map[finding.Code]int{}
	for key := range hidden {
		countByCode[key.code]++
	}

	counts := make([]string, 0, len(countByCode))
	for _, code := range slices.Sorted(maps.Keys(countByCode)) {
		counts = append(counts, fmt.Sprintf("%d %s", countByCode[code], code))
	}

	breakdown := strings.Join(counts, ", ")
	return fmt.Sprintf("minor warnings are left out: %d (%s); list them with --all-warnings", len(hidden), breakdown)
}
