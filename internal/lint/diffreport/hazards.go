package diffreport

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

// hazards returns what is wrong with the change.
func hazards(d *compare.Diff) []compare.Hazard {
	return byCause(slices.DeleteFunc(slices.Clone(d.Hazards), func(h compare.Hazard) bool { return !isHazard(h) }))
}

// notChecked returns the findings that only say what the diff could not look at.
func notChecked(d *compare.Diff) []compare.Hazard {
	return byCause(slices.DeleteFunc(slices.Clone(d.Hazards), isHazard))
}

// isHazard also holds for an error that leaves the diff incomplete, such as a release that does not render.
func isHazard(h compare.Hazard) bool {
	return h.Code != string(finding.CheckFailed) && (!h.Incomplete || h.Severity == finding.Error.String())
}

// byCause makes one of the findings that say the same in many places.
func byCause(all []compare.Hazard) []compare.Hazard {
	groups := report.Repeats(all, func(h compare.Hazard) string {
		if h.Code == string(finding.DataLoss) {
			return ""
		}
		return h.Severity + h.Code + h.Message
	})
	out := make([]compare.Hazard, len(groups))
	for i, group := range groups {
		out[i] = group[0]
		if len(group) > 1 {
			positions := make([]string, len(group))
			for j, h := range group {
				positions[j] = position(h)
			}
			out[i].Explanation = out[i].Explanation.WithDetail("Count", report.AlsoAt(positions))
		}
	}

	return out
}

// standInSentence is empty unless a finding comes from a stand-in chart.
func standInSentence(d *compare.Diff) string {
	if slices.ContainsFunc(d.Hazards, func(h compare.Hazard) bool { return h.StandIn }) {
		return finding.StandInSentence
	}
	return ""
}

// subject names the resource and the field of a finding. It is empty if the finding has neither.
func subject(h compare.Hazard) string {
	resource := h.Resource + inClusters(h.Clusters)
	if resource == "" || h.Field == "" {
		return resource + h.Field
	}
	return resource + ": " + h.Field
}

// statement returns a finding on one line, without its fixes.
func statement(h compare.Hazard) string {
	h.Explanation.Fixes = nil
	return strings.TrimPrefix(subject(h)+": "+h.Explanation.Text(), ": ")
}

// layout returns the lines that a person reads below the position and the code of a finding.
func layout(h compare.Hazard) []string {
	lines := h.Explanation.Layout()
	if subject(h) == "" {
		return lines
	}
	return slices.Insert(lines, 0, subject(h))
}
