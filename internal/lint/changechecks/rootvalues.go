package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkGuessedApplications reports the edit of an Application as not compared, if an undeclared root chart installs
// itself with other values that could not be followed, as with one Application for each of several clusters.
func checkGuessedApplications(_ context.Context, comparison *compare.Comparison) []Finding {
	const remedy = "list the chart with the values of its own Application " +
		"under clusters[].rootCharts in .portcullis.yaml"

	var findings []Finding
	for _, change := range comparison.Changes {
		isEdited := change.Before != nil && change.After != nil && change.Before.SpecChanged()
		if !isEdited || !change.Before.IsReplacedByGuess() && !change.After.IsReplacedByGuess() {
			continue
		}

		fault := finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.NotCompared,
			Unchecked: lint.RootValuesUnknown,
			Message: "the change of " + change.After.String() + " is not compared, because its objects are only " +
				"known with the default values of the root chart",
			Remedy: remedy,
		}
		edit := change.After.WholeObjectEdit()
		findings = append(findings, objectFinding(change.After, edit, fault, compare.Certainty{}))
	}

	return findings
}
