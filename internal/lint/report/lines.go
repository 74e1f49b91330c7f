package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Line is one finding as it is printed, with its repeats folded in. Fields may be added, never changed.
type Line struct {
	File     string         `json:"file"`
	Line     int            `json:"line"`
	Column   int            `json:"column"`
	Resource *lint.Resource `json:"resource,omitempty"`
	Severity string         `json:"severity"`
	Field    string         `json:"field,omitempty"`
	// Message includes the Remedy.
	Message string         `json:"message"`
	Code    finding.Code   `json:"code"`
	Remedy  string         `json:"remedy,omitempty"`
	Object  finding.Object `json:"object,omitzero"`
	// Fingerprint is that of the first occurrence.
	Fingerprint string `json:"fingerprint,omitempty"`
	// Affects lists where the finding occurs, if Resource does not say it all.
	Affects []Affected `json:"affects,omitempty"`
	// Count is the number of results that have one cause. The first of them has it, and the others have its fingerprint as RepeatOf.
	Count    int    `json:"count,omitempty"`
	RepeatOf string `json:"repeatOf,omitempty"`

	// said is the Message without the names of other resources.
	said string
}

// Affected is one occurrence of a finding.
type Affected struct {
	Cluster     string         `json:"cluster,omitempty"`
	Resource    *lint.Resource `json:"resource,omitempty"`
	Application string         `json:"application,omitempty"`
	Release     string         `json:"release,omitempty"`
}

// Lines returns the findings of entries by position. What several entries say about one position becomes one line.
func Lines(entries ...*lint.Entry) []Line { return fold(entries, false) }

// group is a finding with all entries that have it.
type group struct {
	lint.Finding
	entries []*lint.Entry
}

type groupKey struct {
	at              repo.Position
	severity        finding.Severity
	code            finding.Code
	topic, resource string
}

func fold(entries []*lint.Entry, errorsPerResource bool) []Line {
	var groups []*group
	index, releases := map[groupKey]*group{}, map[*lint.Resource]int{}
	for _, e := range entries {
		releases[e.Resource]++
		for _, f := range e.Findings {
			key := groupKey{at: f.Position, severity: f.Severity, code: f.Code, topic: f.Topic}
			if f.Code == finding.SchemaUnreadable { // It is about the chart, not about one release.
				key.at, key.topic = repo.Position{}, f.Message
			} else if errorsPerResource && f.Severity == finding.Error {
				key.resource = fmt.Sprint(e.Resource)
			}
			literal := key // A release name that is also a word of the message makes the topics differ.
			literal.topic = f.Field + "\x00" + f.Text()
			g := cmp.Or(index[key], index[literal])
			if g == nil {
				g = &group{Finding: f}
				groups = append(groups, g)
			}
			index[key], index[literal], g.entries = g, g, append(g.entries, e)
		}
	}
	out := make([]Line, len(groups))
	for i, g := range groups {
		g.entries = slices.Compact(g.entries)
		out[i] = g.line(releases[g.entries[0].Resource])
	}
	return sorted(out)
}

// line takes the number of releases that the resource of the first entry has.
func (g *group) line(releases int) Line {
	first := g.entries[0]
	out := Line{
		File: g.File, Line: g.Position.Line, Column: g.Column, Resource: first.Root().Resource, Severity: g.Severity.String(),
		Field: g.Field, Message: g.Text(), Code: g.Code, Remedy: g.Remedy, Object: g.Object, Fingerprint: g.Fingerprint, said: g.Text(),
	}
	var applications, others []string
	for _, e := range g.entries {
		one := Affected{Cluster: e.Cluster, Resource: e.Resource, Application: e.Application()}
		if e.Release != nil {
			one.Release = e.Release.Key.Name
		}
		if len(g.entries) > 1 || e.Cluster != "" || e.Parent != nil || one.Application != "" {
			out.Affects = append(out.Affects, one)
		}
		if e.Resource == first.Resource && one.Application != "" {
			applications = append(applications, one.Application)
		} else if fmt.Sprint(e.Resource) != fmt.Sprint(first.Resource) {
			others = append(others, name(e))
		}
	}
	if len(applications) > 0 && len(applications) < releases {
		out.Message += " (Application " + few(slices.Compact(applications)) + ")"
	}
	if slices.Sort(others); len(others) > 0 {
		out.Message += " (also in " + few(slices.Compact(others)) + ")"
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
