package report

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// keySeparator joins texts into a map key.
const keySeparator = "\x00"

// listIndex matches an index such as the "[2]" in "env[2].name".
var listIndex = regexp.MustCompile(`\[\d+\]`)

// groupingMode selects whether the errors of different resources may be merged.
type groupingMode int

const (
	mergeAcrossResources groupingMode = iota
	keepErrorsPerResource
)

// findingGroup is a finding together with all entries that report it. A mistake in a shared file is found once
// for every release and cluster that uses the file, but should be printed only once.
type findingGroup struct {
	// Finding is the first occurrence.
	lint.Finding
	entries []*lint.Entry
	// positions lists where the merged findings are. It is set only for a chart whose deployed values are unknown.
	positions []repo.Position
}

// groupKey is equal for findings that belong to one group.
type groupKey struct {
	position repo.Position
	severity finding.Severity
	code     finding.Code
	topic    string
	resource string
}

// groupFindings merges the findings that report the same problem, in the order of their first occurrence.
func groupFindings(entries []*lint.Entry, mode groupingMode) []*findingGroup {
	var groups []*findingGroup
	groupByKey := map[groupKey]*findingGroup{}

	for _, entry := range entries {
		for _, f := range entry.Findings {
			topicKey, textKey := groupKeys(entry, f, mode)
			group := cmp.Or(groupByKey[topicKey], groupByKey[textKey])
			if group == nil {
				group = &findingGroup{Finding: f}
				groups = append(groups, group)
			}
			groupByKey[topicKey] = group
			groupByKey[textKey] = group

			group.entries = append(group.entries, entry)
			if f.IsAboutUnknownRootValues() {
				group.positions = append(group.positions, f.Position)
			}
		}
	}

	return groups
}

// groupKeys returns the two keys by which a finding can join a group. A finding's Topic is normally equal across
// releases, but differs if a release's name is also a word of the message. The literal text covers that case.
func groupKeys(entry *lint.Entry, f lint.Finding, mode groupingMode) (topicKey, textKey groupKey) {
	// All checks that are skipped because a chart's values are unknown have that chart as their single cause.
	if f.IsAboutUnknownRootValues() {
		chartKey := groupKey{severity: f.Severity, code: f.Code, topic: entry.Document.ChartFolder}
		return chartKey, chartKey
	}

	topicKey = groupKey{position: f.Position, severity: f.Severity, code: f.Code, topic: f.Topic}
	if f.Code == finding.SchemaUnreadable {
		// The finding is about the chart, so the position of the release does not matter.
		topicKey.position = repo.Position{}
		topicKey.topic = f.Statement()
	} else if mode == keepErrorsPerResource && f.Severity == finding.Error {
		topicKey.resource = fmt.Sprint(entry.Resource)
	}

	textKey = topicKey
	textKey.topic = withoutListIndexes(f.Field) + keySeparator + f.Text()
	return topicKey, textKey
}

// withoutListIndexes prepares text for comparison. An index says nothing about the cause of a finding,
// and differs between overlays that insert items before the same item.
func withoutListIndexes(text string) string {
	return listIndex.ReplaceAllString(text, "")
}

// displayField returns the field to print. For a chart folder, the "dependencies" field of Chart.yaml stands for
// the release as a whole, so it is printed only if the finding is really about dependencies.
func (g *findingGroup) displayField() string {
	const releaseField = "dependencies"

	switch {
	case g.entries[0].Document.ChartFolder == "":
		return g.Field
	case g.Source.Reference == releaseField && strings.HasSuffix(g.File, g.Source.Name):
		return g.Source.Path
	case g.Field == releaseField && !g.OfDependencies:
		return ""
	default:
		return g.Field
	}
}

// mentionOtherPositions rewrites the message of a group with several positions, so that it accounts for all of them.
func (g *findingGroup) mentionOtherPositions() {
	if len(g.positions) < 2 {
		return
	}
	if g.Code != finding.ValuesFileUnused {
		g.Fault = g.AndOthers(len(g.positions) - 1)
		return
	}

	names := make([]string, len(g.positions))
	for i, position := range g.positions {
		names[i] = shortValuesFileName(position.File)
	}
	g.Message = fmt.Sprintf("%d values files are not checked: no known release installs the chart with %s",
		len(names), shortList(names))
}

// shortValuesFileName returns a file's base name. It keeps the folder of "prod/values.yaml",
// because the folder names the environment.
func shortValuesFileName(file string) string {
	name := path.Base(file)
	if name != "values.yaml" {
		return name
	}

	folder := path.Base(path.Dir(file))
	return path.Join(folder, name)
}
