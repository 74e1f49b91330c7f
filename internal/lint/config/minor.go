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

// countMinor replaces the minor warnings of a result by a note that counts them. Those of a code
// with a configured severity stay. So do those that share their place and code with one that is not
// minor: the same key can matter to another release.
func (c *Config) countMinor(result *lint.Result) {
	type place struct {
		repo.Position
		code  finding.Code
		topic string
	}
	placeOf := func(f lint.Finding) place { return place{f.Position, f.Code, f.Topic} }
	listed := map[place]bool{}
	left := map[place]bool{}
	for _, e := range result.Entries {
		ofOperator := e.Release != nil && e.Release.GitOps == nil // Its verdict is that of the webhook.
		for _, f := range e.Findings {
			isMinor := f.Minor && !ofOperator && f.Severity == finding.Warning && f.Unchecked == ""
			if !isMinor || c.levelOf(f) != "" {
				listed[placeOf(f)] = true
			}
		}
	}

	counts := map[finding.Code]int{}
	for _, e := range result.Entries {
		e.Hide(lint.Minor, func(_ int, f lint.Finding) bool {
			at := placeOf(f)
			if !listed[at] && !left[at] {
				left[at] = true
				counts[f.Code]++
			}
			return left[at]
		})
	}

	parts := make([]string, 0, len(counts))
	for _, code := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d %s", counts[code], code))
	}

	if len(parts) > 0 {
		result.Notes = append(
			result.Notes,
			fmt.Sprintf(
				"minor warnings are left out: %d (%s); list them with --all-warnings",
				len(left),
				strings.Join(parts, ", "),
			),
		)
	}
}
