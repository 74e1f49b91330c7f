// Package diffreport prints a compare.Diff as text, JSON, Markdown or HTML. Text from the
// repository stays text in each.
package diffreport

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

// Limits of Options.MaxBytes.
const (
	// DefaultMaxBytes is the size of the longest GitHub comment.
	DefaultMaxBytes = 65536
	// MinBytes leaves room for the summary and for saying what was left out.
	MinBytes = 512
)

// Options adjust the output.
type Options struct {
	// Terminal says that a person reads the text, so that findings take several lines.
	Terminal bool
	// Colour adds ANSI colours to text.
	Colour bool
	// MaxBytes bounds Markdown.
	MaxBytes int
}

// Formats returns the names of the formats, the default first.
func Formats() []string { return []string{"text", "json", "markdown", "html"} }

// Write prints a diff in one of the Formats.
func Write(w io.Writer, format string, d *compare.Diff, options Options) error {
	var err error
	switch format {
	case "json":
		return report.WriteJSON(w, d)
	case "markdown":
		_, err = io.WriteString(w, markdown(d, cmp.Or(options.MaxBytes, DefaultMaxBytes)))
	case "html":
		err = writeHTML(w, d)
	default:
		_, err = io.WriteString(w, text(d, options))
	}

	if err != nil {
		return fmt.Errorf("write the diff: %w", err)
	}

	return nil
}

func summary(d *compare.Diff) string {
	objects := 0
	severities := map[string]int{}
	for _, r := range d.Releases {
		objects += len(r.Objects) * max(1, len(r.Clusters))
	}

	for _, h := range hazards(d) {
		severities[h.Severity]++
	}

	out := "No changes"
	if len(d.Releases)+len(d.Hazards) > 0 || !d.Paths.AllHarmless() || d.InputsMayDiffer {
		out = count(
			objects,
			"object",
		) + " changed, " + count(
			severities["error"],
			"error",
		) + ", " + count(
			severities["warning"],
			"warning",
		)
	}
	if gaps := len(slices.DeleteFunc(slices.Clone(d.Hazards), isHazard)); gaps > 0 {
		out += ", " + strconv.Itoa(gaps) + " not checked"
	}
	if d.Unchanged > 0 {
		out += "; " + count(d.Unchanged, "release") + " unchanged"
	}
	if d.Folded > 0 {
		out += "; " + count(d.Folded, "field") + " folded (version labels, checksums, random or ignored)"
	}

	return out
}

func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return strconv.Itoa(n) + " " + noun
}

func inClusters(clusters []string) string {
	if len(clusters) == 0 {
		return ""
	}
	return " (" + strings.Join(clusters, ", ") + ")"
}

func title(r compare.Release) string {
	if r.Chart != "" {
		return r.Name + inClusters(r.Clusters) + ": chart " + r.Chart
	}
	return r.Name + inClusters(r.Clusters)
}

func position(h compare.Hazard) string { return h.File + ":" + strconv.Itoa(h.Line) }

// list is a titled list that stands between the hazards and the objects.
type list struct {
	Title string
	Items []string
}

func overview(d *compare.Diff) []list {
	images := list{Title: "Images", Items: imageLines(d)}
	restarts := list{Title: "Restarts"}
	for _, r := range d.Releases {
		for _, workload := range r.Restarts {
			restarts.Items = append(restarts.Items, workload+inClusters(r.Clusters))
		}
	}

	var out []list
	for _, l := range []list{images, restarts} {
		if len(l.Items) > 0 {
			out = append(out, l)
		}
	}

	return out
}

func causes(f compare.Field) string {
	const shown = 4
	names := make([]string, 0, shown+1)
	for _, c := range f.Causes[:min(shown, len(f.Causes))] {
		names = append(names, c.String())
	}
	if more := len(f.Causes) - shown; more > 0 {
		names = append(names, strconv.Itoa(more)+" more")
	}
	return "from " + strings.Join(names, "; ")
}

// style says how a line of a field is highlighted.
func style(line string) string {
	switch {
	case strings.HasPrefix(line, "+"):
		return "added"
	case strings.HasPrefix(line, "-"):
		return "removed"
	}
	return "context"
}

// plain keeps text from the repository on one line, without control characters or CI commands.
func plain(text string) string { return report.Plain(strings.ReplaceAll(text, "\n", `\n`)) }
