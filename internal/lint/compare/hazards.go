package compare

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// hazardKey is equal for the findings that report the same problem in different clusters.
type hazardKey struct {
	resource string
	file     string
	line     int
	message  string
}

// hazards converts the findings of the Result into the hazards of a Diff, the most serious first.
// A finding that several clusters share becomes one hazard that lists those clusters.
func (c *Comparison) hazards() []Hazard {
	hazards := []Hazard{} // The JSON output has an empty list, not null.
	indexByKey := map[hazardKey]int{}

	for _, entry := range c.Result.Entries {
		masker := lint.NewMasker(entry)
		for _, f := range entry.Findings {
			h := newHazard(entry, f, masker.For(f))

			key := hazardKey{resource: h.Resource, file: h.File, line: h.Line, message: h.Message}
			i, seen := indexByKey[key]
			if !seen {
				i = len(hazards)
				indexByKey[key] = i
				hazards = append(hazards, h)
			}

			hazards[i].Clusters = appendDistinct(hazards[i].Clusters, displayClusterName(entry.Cluster))
		}
	}

	sortHazards(hazards)

	return hazards
}

// newHazard converts one finding of an entry, and masks the secrets in its texts.
func newHazard(entry *lint.Entry, f lint.Finding, mask func(string) string) Hazard {
	f.Fault = values.MaskAll(f.Fault, mask)

	h := Hazard{
		Severity:      f.Severity.String(),
		Code:          string(f.Code),
		File:          finding.WithoutCredentials(f.File),
		Line:          f.Position.Line,
		Message:       strings.TrimPrefix(f.Field+": "+f.Statement(), ": "),
		Field:         f.Field,
		Explanation:   f.Explanation(),
		StandIn:       f.StandIn,
		Remedy:        f.RemedyText(),
		WarningReason: f.WarningReason(),
		Incomplete:    makesDiffIncomplete(entry, f),
	}
	if f.StandIn {
		h.Message += finding.StandInNote
	}
	if entry.Resource != nil {
		h.Resource = values.MaskAll(entry.Resource, mask).String()
	}

	return h
}

// makesDiffIncomplete reports whether a finding means that a part of the change was not checked, read or rendered.
func makesDiffIncomplete(entry *lint.Entry, f lint.Finding) bool {
	if f.Unchecked != "" || f.Code == finding.CheckFailed {
		return true
	}

	isUnrendered := entry.Release != nil && entry.Release.Rendered == nil
	hasMissingObjects := isUnrendered || entry.Resource == nil

	return hasMissingObjects && f.Severity == finding.Error
}

// sortHazards puts errors before warnings. Within a severity, data loss comes first and refused updates second.
func sortHazards(hazards []Hazard) {
	// All other codes have the rank 0, and keep their order.
	rank := map[string]int{string(finding.DataLoss): -2, string(finding.UpdateRefused): -1}

	slices.SortStableFunc(hazards, func(a, b Hazard) int {
		return cmp.Or(
			cmp.Compare(a.Severity, b.Severity), // "error" sorts before "warning".
			cmp.Compare(rank[a.Code], rank[b.Code]),
		)
	})
}
