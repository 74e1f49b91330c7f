package plan

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// Text returns the plan for a terminal. A resource with nothing to say is only counted.
func (p *Plan) Text() string {
	var b strings.Builder
	for _, e := range p.Entries {
		if details := e.details(e.values()); e.Action != lifecycle.Unchanged || len(details) > 0 {
			fmt.Fprintf(&b, "%-9s  %s\n", e.Action, oneLine(e.title()))
			for _, line := range details {
				fmt.Fprintf(&b, "%13s%s\n", "", oneLine(line))
			}
		}
	}

	if b.Len() > 0 {
		b.WriteString("\n")
	}

	fmt.Fprintf(&b, "Plan for %s: %s.\n", oneLine(p.URL), p.counts())
	for _, note := range p.Notes {
		b.WriteString(oneLine(note) + "\n")
	}

	return b.String()
}

// Markdown returns the plan for a comment on a pull request.
func (p *Plan) Markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "### Harbor plan\n\n%s: %s.\n", code(p.URL), p.counts())
	header := "\n| Action | Resource | Details | Values |\n| --- | --- | --- | --- |\n"
	for _, e := range p.Entries {
		details := e.details(nil)
		values := e.values()
		if e.Action == lifecycle.Unchanged && len(details) == 0 {
			continue
		}
		for i := range details {
			details[i] = code(details[i])
		}
		for i := range values {
			values[i] = code(values[i])
		}
		fmt.Fprintf(
			&b,
			"%s| %s | %s | %s | %s |\n",
			header,
			e.Action,
			code(e.title()),
			strings.Join(details, "<br>"),
			strings.Join(values, "<br>"),
		)
		header = ""
	}

	for _, note := range p.Notes {
		fmt.Fprintf(&b, "\n%s\n", code(note))
	}

	return b.String()
}

func (p *Plan) counts() string {
	var parts []string
	for _, count := range []struct {
		action lifecycle.Action
		words  string
	}{
		{lifecycle.Create, "to create"}, {lifecycle.Adopt, "to adopt"}, {lifecycle.Update, "to update"}, {lifecycle.Delete, "to delete"},
		{lifecycle.HandOver, "to hand over"}, {lifecycle.Orphan, "to leave in Harbor"}, {Hold, "held"}, {Blocked, "blocked"},
		{Failed, "failed"}, {Skipped, "skipped"}, {lifecycle.Unchanged, "unchanged"},
	} {
		if n := p.Summary[count.action]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, count.words))
		}
	}

	if len(parts) == 0 {
		return "no resource has an object in Harbor"
	}

	return strings.Join(parts, ", ")
}

// values has a line for each changed value, and two for a long one.
func (e *Entry) values() []string {
	const short = 80
	var lines []string
	for _, c := range e.Changes {
		switch {
		case c.Old == "":
			lines = append(lines, fmt.Sprintf("+ %s: %s", c.Field, c.New))
		case len(c.Old)+len(c.New) <= short:
			lines = append(lines, fmt.Sprintf("~ %s: %s -> %s", c.Field, c.Old, c.New))
		default:
			lines = append(lines, fmt.Sprintf("- %s: %s", c.Field, c.Old), fmt.Sprintf("+ %s: %s", c.Field, c.New))
		}
	}
	return lines
}

// details returns the lines of an entry, with values after the names of the changed fields.
func (e *Entry) details(values []string) []string {
	var lines []string
	add := func(label string, items ...string) {
		if text := strings.Join(items, ", "); text != "" {
			lines = append(lines, label+text)
		}
	}
	if e.Reason != "" {
		add(e.Reason+": ", e.Message)
	} else {
		add("", e.Message)
	}

	add("to: ", e.Successor)
	add("changes: ", e.Fields...)
	lines = append(lines, values...)
	add("not compared: ", e.NotCompared...)
	if f := e.Forecast; f != nil {
		add("forecast: ", fmt.Sprintf("a run deletes %s, %d of them newly", f.Share(), f.NewlyDeleted))
		examples := f.NewlyDeletedArtifacts
		if len(examples) == 0 {
			examples = f.Artifacts
		}
		add("such as: ", examples[:min(len(examples), 5)]...)
	}

	for _, warning := range e.Warnings {
		add("warning: ", warning)
	}

	return lines
}

func oneLine(text string) string {
	return strings.Join(strings.Fields(strings.ToValidUTF8(text, "?")), " ")
}

// code keeps text from a repository or from Harbor from becoming markup, a mention or another cell.
func code(text string) string {
	return "`" + strings.NewReplacer("`", "'", `\|`, `\ \|`, "|", `\|`).Replace(oneLine(text)) + "`"
}
