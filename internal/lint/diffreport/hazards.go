package diffreport

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

// The findings of a diff are shown in two sections. Hazards are problems with the change itself, such as a loss of
// data. The other findings only say that something could not be checked, such as a release without its chart.

// hazards returns the problems with the change, with repeated findings merged.
func hazards(change *compare.Diff) []compare.Hazard {
	problems, _ := splitFindings(change)
	return mergeRepeats(problems)
}

// notChecked returns the findings about parts that could not be checked, with repeated findings merged.
func notChecked(change *compare.Diff) []compare.Hazard {
	_, unchecked := splitFindings(change)
	return mergeRepeats(unchecked)
}

func splitFindings(change *compare.Diff) (problems, unchecked []compare.Hazard) {
	for _, hazard := range change.Hazards {
		if isProblemWithChange(hazard) {
			problems = append(problems, hazard)
		} else {
			unchecked = append(unchecked, hazard)
		}
	}
	return problems, unchecked
}

func isProblemWithChange(hazard compare.Hazard) bool {
	if hazard.Code == string(finding.CheckFailed) {
		return false
	}

	// An error counts even if it also leaves the diff incomplete, as a release that fails to render does.
	return hazard.Severity == finding.Error.String() || !hazard.Incomplete
}

// mergeRepeats replaces a finding that occurs in many places with its first occurrence and a list of the others.
func mergeRepeats(findings []compare.Hazard) []compare.Hazard {
	groups := report.Repeats(findings, causeKey)

	merged := make([]compare.Hazard, len(groups))
	for i, group := range groups {
		merged[i] = group[0]
		if len(group) == 1 {
			continue
		}

		positions := make([]string, len(group))
		for j, hazard := range group {
			positions[j] = formatPosition(hazard)
		}
		merged[i].Explanation = merged[i].Explanation.WithDetail("Count", report.AlsoAt(positions))
	}

	return merged
}

// causeKey is equal for findings that may be merged. It is empty for a loss of data, which needs its own decision.
func causeKey(hazard compare.Hazard) string {
	if hazard.Code == string(finding.DataLoss) {
		return ""
	}
	return hazard.Severity + hazard.Code + hazard.Message
}

// standInSentence returns a caution if any finding comes from a chart that only imitates the published chart.
func standInSentence(change *compare.Diff) string {
	for _, hazard := range change.Hazards {
		if hazard.StandIn {
			return finding.StandInSentence
		}
	}
	return ""
}

// oneLineDescription returns a finding's subject and message, without its fixes.
func oneLineDescription(hazard compare.Hazard) string {
	explanation := hazard.Explanation
	explanation.Fixes = nil
	return strings.TrimPrefix(formatSubject(hazard)+": "+explanation.Text(), ": ")
}

// fullDescription returns the lines of a finding's subject, message and fixes.
func fullDescription(hazard compare.Hazard) []string {
	return wrappedDescription(hazard, finding.Width)
}

// wrappedDescription is fullDescription for a terminal of the given width.
func wrappedDescription(hazard compare.Hazard, width int) []string {
	lines := hazard.Explanation.StyledLayout(finding.Style{Width: width})
	subject := formatSubject(hazard)
	if subject == "" {
		return lines
	}
	return slices.Insert(lines, 0, subject)
}

// formatSubject returns "RESOURCE (CLUSTERS): FIELD", without the parts that the finding does not have.
func formatSubject(hazard compare.Hazard) string {
	resource := hazard.Resource + clusterSuffix(hazard.Clusters)
	if resource == "" || hazard.Field == "" {
		return resource + hazard.Field
	}
	return resource + ": " + hazard.Field
}
