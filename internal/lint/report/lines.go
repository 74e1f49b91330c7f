package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Line is a finding that is ready to print: its secrets are masked, and its occurrences in several releases or
// clusters are merged. Its JSON is a public interface: fields may be added, but never changed.
type Line struct {
	File     string         `json:"file" mask:"-"`
	Line     int            `json:"line"`
	Column   int            `json:"column"`
	Resource *lint.Resource `json:"resource,omitempty"`
	Severity string         `json:"severity" mask:"-"`
	Field    string         `json:"field,omitempty"`
	// Message is the complete text, including the Remedy.
	Message string         `json:"message"`
	Code    finding.Code   `json:"code"`
	Remedy  string         `json:"remedy,omitempty"`
	Object  finding.Object `json:"object,omitzero"`
	// WarningReason is the part of Message that explains why an error was lowered to a warning.
	WarningReason string `json:"warningReason,omitempty"`
	// Fingerprint identifies the first occurrence of the finding.
	Fingerprint string `json:"fingerprint,omitempty" mask:"-"`
	// Affects lists the occurrences. It is empty if Resource fully describes the only occurrence.
	Affects []Affected `json:"affects,omitempty"`
	// Count is the number of lines that share one cause. It is set only on the first of these lines.
	Count int `json:"count,omitempty"`
	// RepeatOf is set on the other lines with that cause, and holds the Fingerprint of the first.
	RepeatOf string `json:"repeatOf,omitempty"`

	// explanation holds the masked parts from which Message and Remedy are derived.
	explanation finding.Explanation
	// standIn is true if Message ends with a note that the chart only imitates the published chart.
	standIn bool
	// baseExplanation is the explanation without the names of other resources. It is compared to detect repeats.
	baseExplanation finding.Explanation
	// sharedCause, if set, is compared instead of baseExplanation.
	sharedCause string
}

// Affected is one occurrence of a finding.
type Affected struct {
	Cluster     string         `json:"cluster,omitempty" mask:"-"`
	Resource    *lint.Resource `json:"resource,omitempty"`
	Application string         `json:"application,omitempty"`
	Release     string         `json:"release,omitempty"`
}

// Lines returns the findings of the entries, sorted by position, except that a cause precedes its consequences.
// If several entries report the same problem at one position, it becomes a single line.
func Lines(entries ...*lint.Entry) []Line {
	return maskerCache{}.lines(entries, mergeAcrossResources)
}

// WithExplanation returns a copy of the line with another message and remedy. The explanation must already be masked.
func (l Line) WithExplanation(explanation finding.Explanation) Line {
	l.explanation = explanation
	l.Remedy = explanation.RemedyText()
	l.Message = explanation.Text()
	if l.standIn {
		l.Message += finding.StandInNote
	}
	return l
}

func (l Line) withDetail(label, text string) Line {
	return l.WithExplanation(l.explanation.WithDetail(label, text))
}

// lines merges, masks and sorts the findings of the entries. It never returns nil, which JSON would print as null.
func (m maskerCache) lines(entries []*lint.Entry, mode groupingMode) []Line {
	releaseCounts := map[*lint.Resource]int{}
	for _, entry := range entries {
		releaseCounts[entry.Resource]++
	}

	groups := groupFindings(entries, mode)
	lineOf := make(map[*findingGroup]Line, len(groups))
	for _, group := range groups {
		group.entries = slices.Compact(group.entries)
		group.mentionOtherPositions()

		line := m.newLine(group)
		releaseCount := releaseCounts[group.entries[0].Resource]
		lineOf[group] = m.withOccurrences(line, group.entries, releaseCount)
	}

	slices.SortStableFunc(groups, func(a, b *findingGroup) int { return compareLines(lineOf[a], lineOf[b]) })
	groups = finding.CausesFirst(groups, func(group *findingGroup) (finding.Fault, *repo.Document) {
		return group.Fault, group.entries[0].Document
	})

	lines := make([]Line, len(groups))
	for i, group := range groups {
		lines[i] = lineOf[group]
	}
	return lines
}

// newLine returns the masked line for the first finding of a group.
func (m maskerCache) newLine(group *findingGroup) Line {
	first := group.entries[0]
	mask := m.forEntry(first).For(group.Finding)
	masked := group.MapText(mask)

	line := Line{
		File:        finding.WithoutCredentials(group.File),
		Line:        group.Position.Line,
		Column:      group.Column,
		Resource:    first.Root().DisplayResource(),
		Severity:    group.Severity.String(),
		Field:       group.displayField(),
		Code:        group.Code,
		Object:      group.Object,
		Fingerprint: group.Fingerprint,
	}
	line = values.MaskAll(line, mask)

	line.WarningReason = masked.WarningReason()
	line.standIn = group.StandIn
	line.baseExplanation = masked.Explanation()
	if group.SharedCause != "" {
		parts := []string{group.SharedCause, group.Object.Template, group.RemedyText()}
		line.sharedCause = strings.Join(parts, keySeparator)
	}

	return line.WithExplanation(line.baseExplanation)
}

// withOccurrences lists the entries that have a finding in the line's Affects and in its message.
// releaseCount is the total number of releases of the first entry's resource, which may be an ApplicationSet.
func (m maskerCache) withOccurrences(line Line, entries []*lint.Entry, releaseCount int) Line {
	resource := entries[0].Resource

	var applications, otherResources []string
	for _, entry := range entries {
		affected := m.newAffected(entry)
		addsContext := entry.Cluster != "" || entry.Parent != nil || affected.Application != ""
		if len(entries) > 1 || addsContext {
			line.Affects = append(line.Affects, affected)
		}

		if entry.Resource == resource && affected.Application != "" {
			applications = append(applications, affected.Application)
		} else if fmt.Sprint(entry.Resource) != fmt.Sprint(resource) {
			otherResources = append(otherResources, m.displayName(entry))
		}
	}

	// Generated Applications are worth naming only if some of them do not have the finding.
	if len(applications) > 0 && len(applications) < releaseCount {
		line = line.withDetail("Where", "Application "+shortList(slices.Compact(applications)))
	}
	if len(otherResources) > 0 {
		slices.Sort(otherResources)
		line = line.withDetail("Where", "also in "+shortList(slices.Compact(otherResources)))
	}

	return line
}

func (m maskerCache) newAffected(entry *lint.Entry) Affected {
	affected := Affected{Cluster: entry.Cluster, Resource: entry.DisplayResource(), Application: entry.Application()}
	if entry.Release != nil {
		affected.Release = entry.Release.Key.Name
	}
	return values.MaskAll(affected, m.forEntry(entry).Text)
}

// shortList lists the first names and counts the rest, as in "a, b, c and 2 more".
func shortList(names []string) string {
	const maxNames = 3
	return finding.List(names, maxNames)
}

// compareLines orders lines by position. At the same position, errors come before warnings.
func compareLines(a, b Line) int {
	return cmp.Or(
		cmp.Compare(a.File, b.File),
		cmp.Compare(a.Line, b.Line),
		cmp.Compare(a.Column, b.Column),
		cmp.Compare(a.Severity, b.Severity),
		cmp.Compare(a.Field, b.Field),
		cmp.Compare(a.Code, b.Code),
		cmp.Compare(a.Message, b.Message),
	)
}
