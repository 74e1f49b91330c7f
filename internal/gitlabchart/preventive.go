package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// LowerIfCausedByChart returns the findings of a release with a new chart. It lowers the preventive errors that the same
// values do not get with the running chart, because a new chart alone must not stop an upgrade.
//
// For example, chart 9.10 can back up the registry's database, and so reveals that a backup has never included it.
func LowerIfCausedByChart(withNewChart, withRunningChart []finding.Fault) []finding.Fault {
	faults := slices.Clone(withNewChart)
	for i, isCausedByValues := range finding.Existing(withRunningChart, withNewChart) {
		if faults[i].IsPreventiveError() && !isCausedByValues {
			faults[i] = faults[i].Lower(finding.Because("only the new chart causes this"))
		}
	}
	return faults
}
