package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkGuessedApplications warns of the edit of an Application if its objects were only compared as the defaults of an
// undeclared root chart render it, while the chart's own Application passes other values.
// It does not block the change, because every new image tag in such a repository is an edit of this kind.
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
			Severity: finding.Warning,
			Code:     finding.NotCompared,
			Message: "the change of " + change.After.String() + " is not compared, because its objects are only " +
				"known with the default values of the root chart",
			Remedy: remedy,
		}
		edit := change.After.WholeObjectEdit()
		findings = append(findings, objectFinding(change.After, edit, fault, compare.Certainty{}))
	}

	return findings
}
