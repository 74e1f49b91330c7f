package report

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Line is one finding as it is printed, with its repeats folded in. Fields may be added, never changed.
type Line struct {
	File     string         `json:"file" mask:"-"`
	Line     int            `json:"line"`
	Column   int            `json:"column"`
	Resource *lint.Resource `json:"resource,omitempty"`
	Severity string         `json:"severity" mask:"-"`
	Field    string         `json:"field,omitempty"`
	// Message includes the Remedy.
	Message string         `json:"message"`
	Code    finding.Code   `json:"code"`
	Remedy  string         `json:"remedy,omitempty"`
	Object  finding.Object `json:"object,omitzero"`
	// WarningReason is the part of Message that says why a finding that would be an error is only a warning.
	WarningReason string `json:"warningReason,omitempty"`
	// Fingerprint is that of the first occurrence.
	Fingerprint string `json:"fingerprint,omitempty" mask:"-"`
	// Affects lists where the finding occurs, if Resource does not say it all.
	Affects []Affected `json:"affects,omitempty"`
	// Count is the number of results that have one cause. The first of them has it, and the others
	// have its fingerprint as RepeatOf.
	Count    int    `json:"count,omitempty"`
	RepeatOf string `json:"repeatOf,omitempty"`

	// explanation has the masked parts from which Message and Remedy are derived.
	explanation finding.Explanation
	// standIn says that the Message ends with the note about a stand-in chart.
	standIn bool
	// said is the explanation without the names of other resources.
	said finding.Explanation
	// sharedCause takes its place where results are folded, unless it is empty.
	sharedCause string
}

// WithExplanation returns the line with other words, which must be masked already.
func (f Line) WithExplanation(explanation finding.Explanation) Line {
	f.explanation = explanation
	f.Remedy = explanation.RemedyText()
	f.Message = explanation.Text()
	if f.standIn {
		f.Message += finding.StandInNote
	}
	return f
}

func (f Line) withDetail(label, text string) Line {
	return f.WithExplanation(f.explanation.WithDetail(label, text))
}

// Affected is one occurrence of a finding.
type Affected struct {
	Cluster     string         `json:"cluster,omitempty" mask:"-"`
	Resource    *lint.Resource `json:"resource,omitempty"`
	Application string         `json:"application,omitempty"`
	Release     string         `json:"release,omitempty"`
}

// Lines returns the findings of entries by position. What several entries say about one position becomes one line.
func Lines(entries ...*lint.Entry) []Line { return maskers{}.lines(entries, false) }

// maskers has a Masker for each entry that was printed.
type maskers map[*lint.Entry]lint.Masker

func (m maskers) of(e *lint.Entry) lint.Masker {
	if _, known := m[e]; !known {
		m[e] = lint.NewMasker(e)
	}
	return m[e]
}

func (m maskers) lines(entries []*lint.Entry, errorsPerResource bool) []Line {
	releases := map[*lint.Resource]int{}
	for _, e := range entries {
		releases[e.Resource]++
	}
	groups := fold(entries, errorsPerResource)
	out := make([]Line, len(groups))
	for i, g := range groups {
		g.entries = slices.Compact(g.entries)
		g.countPositions()
		out[i] = g.line(releases[g.entries[0].Resource], m)
	}
	return sorted(out)
}

// group is a finding with all entries that have it.
type group struct {
	lint.Finding
	entries []*lint.Entry
	// positions are those of all findings that it stands for, if they are about a chart whose values are not known.
	positions []repo.Position
}

type groupKey struct {
	at              repo.Position
	severity        finding.Severity
	code            finding.Code
	topic, resource string
}

// listIndex says nothing of a cause. It also differs between overlays that add items before the same written one.
var listIndex = regexp.MustCompile(`\[\d+\]`)

func fold(entries []*lint.Entry, errorsPerResource bool) []*group {
	var groups []*group
	index := map[groupKey]*group{}
	for _, e := range entries {
		for _, f := range e.Findings {
			key := groupKey{at: f.Position, severity: f.Severity, code: f.Code, topic: f.Topic}
			if f.Code == finding.SchemaUnreadable { // It is about the chart, not about one release.
				key.at, key.topic = repo.Position{}, f.Statement()
			} else if errorsPerResource && f.Severity == finding.Error {
				key.resource = fmt.Sprint(e.Resource)
			}

			literal := key // A release name that is also a word of the message makes the topics differ.
			literal.topic = listIndex.ReplaceAllString(f.Field, "") + "\x00" + f.Text()
			if f.IsAboutUnknownRootValues() { // The chart is the one cause.
				key.at = repo.Position{}
				key.topic = e.Document.ChartFolder
				key.resource = ""
				literal = key
			}

			g := cmp.Or(index[key], index[literal])
			if g == nil {
				g = &group{Finding: f}
				groups = append(groups, g)
			}
			if f.IsAboutUnknownRootValues() {
				g.positions = append(g.positions, f.Position)
			}

			index[key], index[literal], g.entries = g, g, append(g.entries, e)
		}
	}

	return groups
}

// field leaves out "dependencies", the field of Chart.yaml that stands for the release of a chart
// folder, unless the finding is about them.
func (g *group) field() string {
	const release = "dependencies"
	switch {
	case g.entries[0].Document.ChartFolder == "":
	case g.Source.Reference == release && strings.HasSuffix(g.File, g.Source.Name):
		return g.Source.Path
	case g.Field == release && !g.OfDependencies:
		return ""
	}
	return g.Field
}

// countPositions adds the other findings about a chart whose values are not known to the message of the first.
func (g *group) countPositions() {
	if len(g.positions) < 2 {
		return
	}
	if g.Code != finding.ValuesFileUnused {
		g.Fault = g.AndOthers(len(g.positions) - 1)
		return
	}

	names := make([]string, len(g.positions))
	for i, at := range g.positions {
		names[i] = path.Base(at.File)
		if names[i] == "values.yaml" { // Its folder names the environment.
			names[i] = path.Join(path.Base(path.Dir(at.File)), names[i])
		}
	}

	g.Message = fmt.Sprintf(
		"%d values files are not checked: no known release installs the chart with %s",
		len(names),
		few(names),
	)
}

// line takes the number of releases that the resource of the first entry has.
func (g *group) line(releases int, m maskers) Line {
	first := g.entries[0]
	mask := m.of(first).For(g.Finding)
	masked := g.MapText(mask)

	out := values.MaskAll(Line{
		File:        finding.WithoutCredentials(g.File),
		Line:        g.Position.Line,
		Column:      g.Column,
		Resource:    first.Root().DisplayResource(),
		Severity:    g.Severity.String(),
		Field:       g.field(),
		Code:        g.Code,
		Object:      g.Object,
		Fingerprint: g.Fingerprint,
	}, mask)
	out.WarningReason = masked.WarningReason()
	out.standIn = g.StandIn
	out.said = masked.Explanation()
	out = out.WithExplanation(out.said)

	if g.SharedCause != "" {
		out.sharedCause = strings.Join([]string{g.SharedCause, g.Object.Template, g.RemedyText()}, "\x00")
	}

	var applications, others []string
	for _, e := range g.entries {
		one := Affected{Cluster: e.Cluster, Resource: e.DisplayResource(), Application: e.Application()}
		if e.Release != nil {
			one.Release = e.Release.Key.Name
		}
		one = values.MaskAll(one, m.of(e).Text)
		if len(g.entries) > 1 || e.Cluster != "" || e.Parent != nil || one.Application != "" {
			out.Affects = append(out.Affects, one)
		}
		if e.Resource == first.Resource && one.Application != "" {
			applications = append(applications, one.Application)
		} else if fmt.Sprint(e.Resource) != fmt.Sprint(first.Resource) {
			others = append(others, m.name(e))
		}
	}

	if len(applications) > 0 && len(applications) < releases {
		out = out.withDetail("Where", "Application "+few(slices.Compact(applications)))
	}

	slices.Sort(others)
	if len(others) > 0 {
		out = out.withDetail("Where", "also in "+few(slices.Compact(others)))
	}

	return out
}

// few lists the first names and counts the rest.
func few(names []string) string { return finding.List(names, 3) }

// sorted returns results by position, errors first. It is never nil, which JSON would print as null.
func sorted(results []Line) []Line {
	out := append([]Line{}, results...)
	slices.SortStableFunc(out, func(a, b Line) int {
		return cmp.Or(
			cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column),
			cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Field, b.Field),
			cmp.Compare(a.Code, b.Code), cmp.Compare(a.Message, b.Message),
		)
	})
	return out
}
