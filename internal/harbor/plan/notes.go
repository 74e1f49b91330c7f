package plan

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// The notes below a plan tell the user where the operator's real actions could differ from it.
const (
	placeholderNote = "%s %q is not among the resources; it is taken to be this Harbor and to allow everything."

	assumedOwnerNote = "Resources taken to manage an object that Harbor has already: %d. " +
		"A new resource reports Conflict instead, unless it may adopt; --existing tells them apart."

	notComparedNote = "Resources with fields that depend on the cluster and were not compared: %d. " +
		"Pass the resources and their Secrets with --existing."

	outdatedForecastNote = "Retention forecasts use the immutable tag rules that Harbor has now. " +
		"This plan changes or deletes one, so a run may delete more."
)

// describeAssumptions returns a note for each assumption that the plan made in place of missing information.
func (p *planner) describeAssumptions(entries []Entry) []string {
	var notes []string
	for _, key := range sortedKeys(p.placeholders) {
		notes = append(notes, fmt.Sprintf(placeholderNote, key.kind, key.name))
	}

	assumedOwners := 0
	partlyCompared := 0
	for _, entry := range entries {
		if entry.Assumed {
			assumedOwners++
		}
		if len(entry.NotCompared) > 0 {
			partlyCompared++
		}
	}

	if assumedOwners > 0 {
		notes = append(notes, fmt.Sprintf(assumedOwnerNote, assumedOwners))
	}
	if partlyCompared > 0 {
		notes = append(notes, fmt.Sprintf(notComparedNote, partlyCompared))
	}

	hasForecast := slices.ContainsFunc(entries, func(entry Entry) bool { return entry.Forecast != nil })
	if hasForecast && slices.ContainsFunc(entries, mayUnprotectTags) {
		notes = append(notes, outdatedForecastNote)
	}

	return notes
}

// mayUnprotectTags reports whether an entry could expose immutable tags to deletion by a retention policy.
func mayUnprotectTags(entry Entry) bool {
	if entry.Kind != "ImmutableTagRule" {
		return false
	}
	return entry.Action == lifecycle.Update || entry.Action == lifecycle.Delete
}
