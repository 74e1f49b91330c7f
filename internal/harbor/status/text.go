package status

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

const (
	// columnPadding is the minimum number of spaces between two columns.
	columnPadding = 2

	noIndent     = ""
	itemIndent   = "  "
	adviceIndent = "    "
)

// Text formats resources for a terminal: a table with one row for each resource, followed by their problems.
// It returns "" if there are no resources.
func Text(resources []Resource) string {
	if len(resources) == 0 {
		return ""
	}

	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, columnPadding, ' ', 0)
	writeOverview(table, resources)
	writeProblems(table, resources)
	_ = table.Flush() // Writing to a strings.Builder cannot fail.

	return trimLineEnds(text.String())
}

// writeOverview writes the number of ready resources, and a row with the state of each resource.
func writeOverview(table *tabwriter.Writer, resources []Resource) {
	readyCount := 0
	for _, resource := range resources {
		if resource.Ready {
			readyCount++
		}
	}

	writeRow(table, noIndent, fmt.Sprintf("Harbor: %d of %d resources ready", readyCount, len(resources)))
	for _, resource := range resources {
		writeRow(table, itemIndent, resource.title(), resource.state(), resource.Detail)
	}
}

// writeProblems writes a paragraph for each problem, with its fix and the command to run next.
func writeProblems(table *tabwriter.Writer, resources []Resource) {
	hasHeading := false
	for _, resource := range resources {
		for _, problem := range resource.Problems {
			writeRow(table, noIndent) // A blank line starts the paragraph.
			if !hasHeading {
				writeRow(table, noIndent, "Problems")
				hasHeading = true
			}

			writeRow(table, itemIndent, resource.title()+": "+problem.Reason+": "+problem.Message)
			if problem.Remedy != "" && !hasOwnAdvice(problem.Reason) {
				writeRow(table, adviceIndent, "Fix: "+problem.Remedy)
			}
			writeRow(table, adviceIndent, "Next: "+problem.Next)
		}
	}
}

// hasOwnAdvice reports whether the messages of a reason name their own cause or fix. A general fix below such a
// message would repeat it, or point to another cause.
func hasOwnAdvice(reason string) bool {
	switch reason {
	case v1alpha1.ReasonUnauthorized, v1alpha1.ReasonForbidden, v1alpha1.ReasonNotFound, v1alpha1.ReasonConflict,
		v1alpha1.ReasonHarborUnavailable, v1alpha1.ReasonInvalidSpec, v1alpha1.ReasonTokenRefused,
		v1alpha1.ReasonConnectionRefused, v1alpha1.ReasonHarborConnectionChanged, v1alpha1.ReasonOwnedByAnother,
		v1alpha1.ReasonDeletionBlocked, v1alpha1.ReasonDryRunFailed:
		return true
	default:
		return false
	}
}

// writeRow writes one line. The cells hold text from the cluster, so it replaces the tabs, line breaks and invalid
// UTF-8 that would break the layout.
func writeRow(table *tabwriter.Writer, indent string, cells ...string) {
	for i, cell := range cells {
		words := strings.Fields(strings.ToValidUTF8(cell, "?"))
		cells[i] = strings.Join(words, " ")
	}

	_, _ = fmt.Fprintln(table, indent+strings.Join(cells, "\t")) // The table writes to a strings.Builder.
}

// trimLineEnds removes the padding that the table leaves before an empty last column.
func trimLineEnds(text string) string {
	var trimmed strings.Builder
	for line := range strings.Lines(text) {
		trimmed.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return trimmed.String()
}

// title names the resource for display, such as "Project team/shop".
func (r Resource) title() string {
	if r.Namespace == "" {
		return r.Kind + " " + r.Name
	}
	return r.Kind + " " + r.Namespace + "/" + r.Name
}

// state returns the word for the resource's state in the table.
func (r Resource) state() string {
	switch {
	case r.Suspended:
		return "Suspended"
	case r.Ready:
		return "Ready"
	default:
		// The first problem of a resource that is not ready is always its Ready condition.
		return r.Problems[0].Reason
	}
}
