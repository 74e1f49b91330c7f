// Package diffreport prints the effects of a change, given as a compare.Diff, as text, JSON, Markdown or HTML.
// Every format escapes text from the repository, so that it cannot act as markup or as a terminal or CI command.
package diffreport

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

// Limits of Options.MaxBytes.
const (
	// DefaultMaxBytes is the maximum size of a GitHub comment.
	DefaultMaxBytes = 65536
	// MinBytes leaves room for the summary and for a note about omitted content.
	MinBytes = 512
)

// The styles of the lines in a field's diff. The HTML page uses them as CSS classes.
const (
	styleAdded   = diff.Added
	styleRemoved = diff.Removed
	styleContext = "context"
)

// Options adjust the output of Write.
type Options struct {
	// Terminal selects the text layout for people, in which a finding takes several lines.
	Terminal bool
	// Width is the column at which that layout wraps. Zero selects finding.Width.
	Width int
	// Colour adds ANSI colours to the text format.
	Colour bool
	// MaxBytes limits the size of the Markdown format. Zero means DefaultMaxBytes.
	MaxBytes int
}

// Formats returns the names of the formats that Write supports, starting with the default.
func Formats() []string {
	return []string{"text", "json", "markdown", "html"}
}

// Write prints a diff in one of the Formats. Any other format name selects text.
func Write(w io.Writer, format string, change *compare.Diff, options Options) error {
	if format == "json" {
		return report.WriteJSON(w, change)
	}

	change = withRenamesFolded(change)

	var err error
	switch format {
	case "markdown":
		maxBytes := cmp.Or(options.MaxBytes, DefaultMaxBytes)
		_, err = io.WriteString(w, formatMarkdown(change, maxBytes))
	case "html":
		err = writeHTML(w, change)
	default:
		_, err = io.WriteString(w, formatText(change, options))
	}
	if err != nil {
		return fmt.Errorf("write the diff: %w", err)
	}

	return nil
}

// summaryLine returns the totals of a diff, such as "2 objects changed, 1 error, 0 warnings; 5 releases unchanged".
func summaryLine(change *compare.Diff) string {
	summary := describeTotals(change)
	if _, unchecked := splitFindings(change); len(unchecked) > 0 {
		summary += ", " + strconv.Itoa(len(unchecked)) + " not checked"
	}
	if change.Unchanged > 0 {
		summary += "; " + countNoun(change.Unchanged, "release") + " unchanged"
	}
	if change.Folded > 0 {
		summary += "; " + countNoun(change.Folded, "field") + " folded (version labels, checksums, random or ignored)"
	}

	return summary
}

// describeTotals counts the changed objects, errors and warnings. It says "No changes" only if no changed file
// or input could have an effect that the diff does not show.
func describeTotals(change *compare.Diff) string {
	if isEmpty(change) && change.Paths.AllHarmless() && !change.InputsMayDiffer {
		return "No changes"
	}

	objectCount := 0
	for _, release := range change.Releases {
		clusterCount := max(1, len(release.Clusters))
		objectCount += len(release.Objects) * clusterCount
	}

	countBySeverity := map[string]int{}
	for _, hazard := range hazards(change) {
		countBySeverity[hazard.Severity]++
	}

	errors := countNoun(countBySeverity["error"], "error")
	warnings := countNoun(countBySeverity["warning"], "warning")
	return countNoun(objectCount, "object") + " changed, " + errors + ", " + warnings
}

func isEmpty(change *compare.Diff) bool {
	return len(change.Releases) == 0 && len(change.Hazards) == 0
}

// titledList is a section of the overview. Its fields are exported for the HTML template.
type titledList struct {
	Title string
	Items []string
}

// overviewLists returns the changed images and the restarted workloads, which are shown between the findings
// and the changed objects. It leaves out empty lists.
func overviewLists(change *compare.Diff) []titledList {
	var lists []titledList
	if images := imageLines(change); len(images) > 0 {
		lists = append(lists, titledList{Title: "Images", Items: images})
	}

	var restarts []string
	for _, release := range change.Releases {
		for _, workload := range release.Restarts {
			restarts = append(restarts, workload+clusterSuffix(release.Clusters))
		}
	}
	if len(restarts) > 0 {
		lists = append(lists, titledList{Title: "Restarts", Items: restarts})
	}

	return lists
}

// releaseTitle returns "NAME (CLUSTERS): chart CHART", without the parts that are empty.
func releaseTitle(release compare.Release) string {
	title := release.Name + clusterSuffix(release.Clusters)
	if release.Chart != "" {
		title += ": chart " + release.Chart
	}
	return title
}

// fieldHeading returns the path of a changed field, followed by the first few edits that cause the change.
func fieldHeading(field compare.Field) string {
	const maxCauses = 4

	causes := make([]string, 0, maxCauses+1)
	for _, cause := range field.Causes[:min(maxCauses, len(field.Causes))] {
		causes = append(causes, cause.String())
	}
	if omitted := len(field.Causes) - maxCauses; omitted > 0 {
		causes = append(causes, strconv.Itoa(omitted)+" more")
	}

	return strings.TrimSpace(field.Path + "  from " + strings.Join(causes, "; "))
}

// diffLineStyle classifies a line of a field's diff by its first character.
func diffLineStyle(line string) string {
	switch {
	case strings.HasPrefix(line, "+"):
		return styleAdded
	case strings.HasPrefix(line, "-"):
		return styleRemoved
	default:
		return styleContext
	}
}

func formatPosition(hazard compare.Hazard) string {
	return hazard.File + ":" + strconv.Itoa(hazard.Line)
}

// clusterSuffix returns a text such as " (dev, prod)", or "" if there are no clusters.
func clusterSuffix(clusters []string) string {
	if len(clusters) == 0 {
		return ""
	}
	return " (" + strings.Join(clusters, ", ") + ")"
}

// countNoun returns a text such as "1 error" or "2 errors".
func countNoun(count int, noun string) string {
	if count != 1 {
		noun += "s"
	}
	return strconv.Itoa(count) + " " + noun
}

// plainLine escapes the newlines, control characters and CI commands in text from the repository.
func plainLine(text string) string {
	return report.Plain(strings.ReplaceAll(text, "\n", `\n`))
}
