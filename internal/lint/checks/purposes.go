package checks

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// anchorPattern captures the name of a YAML anchor, such as "defaults" in "common: &defaults".
var anchorPattern = regexp.MustCompile(`[\s\[,]&([\w.-]+)`)

// hideKeysWithOtherPurpose hides the warning that a chart does not know a key of its values, if the key is no mistake.
// Such a key defines YAML anchors, is empty, or belongs to the settings that an app of apps passes to its children.
func hideKeysWithOtherPurpose(_ context.Context, cluster *lint.Cluster) error {
	finder := purposeFinder{
		cluster:     cluster,
		unknownKeys: map[*lint.Entry][]values.Path{},
		children:    map[*lint.Entry][]*lint.Entry{},
	}

	releases := cluster.Releases()
	for _, entry := range releases {
		finder.unknownKeys[entry] = unknownKeysOfFindings(entry)
		finder.children[entry.Parent] = append(finder.children[entry.Parent], entry)
	}

	for _, entry := range releases {
		keys := finder.unknownKeys[entry]

		// Each message names its chart. An equal topic lets one key count as one finding for all charts.
		for i, key := range keys {
			if key != nil {
				entry.Findings[i].Topic = key.String()
			}
		}

		entry.Hide(lint.UsedElsewhere, func(i int, f lint.Finding) bool {
			return f.Code == finding.UnknownValue && finder.hasPurpose(entry, f, keys[i])
		})
	}

	return nil
}

// purposeFinder decides whether a key that one chart does not know is set on purpose.
type purposeFinder struct {
	cluster *lint.Cluster
	// unknownKeys has one item for each finding of a release: the key that it reports as unknown, or nil.
	unknownKeys map[*lint.Entry][]values.Path
	// children maps an app of apps to the releases that it renders.
	children map[*lint.Entry][]*lint.Entry
}

// hasPurpose reports whether the key of a warning is set on purpose. The key is nil if it was not found in the values.
func (p purposeFinder) hasPurpose(entry *lint.Entry, warning lint.Finding, key values.Path) bool {
	lines := p.cluster.LinesFrom(warning.Position)
	if definesUsedAnchor(lines, warning.Column) {
		return true
	}
	if key == nil {
		return false
	}
	if isHarmlessEmptyValue(entry.Release, key) {
		return true
	}

	// The values of a root app of apps describe the environment, also to the tool that installs the chart.
	// A top-level key is therefore a mistake only if it looks like a typo.
	isRootAppOfApps := entry.Parent == nil && len(p.children[entry]) > 0 && entry.Release.Applier == chartcheck.Helm
	if isRootAppOfApps && len(key) == 1 {
		return finding.Nearest(key[0], topLevelDefaultKeys(entry.Release)) == ""
	}

	isInlineValueOfChild := entry.Parent != nil && warning.OriginalFault().Source.Name == ""
	return isInlineValueOfChild && p.isUsedByParentOrSibling(entry, key, lines)
}

// isUsedByParentOrSibling reports whether an app of apps passes on a key that it uses itself, or that another of its
// charts may use. The lines start at the position of the warning.
func (p purposeFinder) isUsedByParentOrSibling(entry *lint.Entry, key values.Path, lines []string) bool {
	parentHasKey, parentReadsKey := lookUpKey(entry.Parent.Release, key)
	if parentHasKey && parentReadsKey {
		return true
	}

	// A key that was written for this release alone appears literally on the line of its warning.
	isWrittenLiterally := len(lines) > 0 && strings.Contains(lines[0], key[len(key)-1]+":")
	if isWrittenLiterally && !parentHasKey {
		return false
	}

	return slices.ContainsFunc(p.children[entry.Parent], func(sibling *lint.Entry) bool {
		isOtherChart := sibling.Release.GitOps.Chart.Name != entry.Release.GitOps.Chart.Name
		return isOtherChart && mayUseKey(sibling.Release, key, p.unknownKeys[sibling])
	})
}

// isHarmlessEmptyValue reports whether a key is set to {} or []. An empty list is not harmless if its key looks like
// a typo of a list in the chart's defaults, because the user probably meant to clear that list.
func isHarmlessEmptyValue(release *lint.Release, key values.Path) bool {
	value, _ := release.Effective.Lookup(key)

	switch value := value.(type) {
	case map[string]any:
		return len(value) == 0
	case []any:
		return len(value) == 0 && canInspectChart(release) && !resemblesDefaultList(release, key)
	default:
		return false
	}
}

// resemblesDefaultList reports whether the chart has a similarly named key whose default is a list with items.
func resemblesDefaultList(release *lint.Release, key values.Path) bool {
	parentPath := key[:len(key)-1]
	defaults, _ := values.At(release.Tools.Schemas.Known(release.Chart), parentPath...).(map[string]any)

	similarName := finding.Nearest(key[len(key)-1], slices.Sorted(maps.Keys(defaults)))
	defaultList, _ := defaults[similarName].([]any)
	return len(defaultList) > 0
}

func topLevelDefaultKeys(release *lint.Release) []string {
	if !canInspectChart(release) {
		return nil
	}
	return slices.Sorted(maps.Keys(release.Tools.Schemas.Known(release.Chart)))
}

// lookUpKey reports whether a release has a value or a default for a key, and whether its templates read it by name.
func lookUpKey(release *lint.Release, key values.Path) (hasKey, readsKey bool) {
	if !canInspectChart(release) {
		return release.Effective.SetAnywhere(key), false
	}

	// An error only means that a parent of the key is not a map.
	_, hasDefault, _ := unstructured.NestedFieldNoCopy(release.Tools.Schemas.Known(release.Chart), key...)
	hasKey = hasDefault || release.Effective.SetAnywhere(key)
	return hasKey, release.Tools.Schemas.Reads(release.Chart, key)
}

// canInspectChart reports whether the keys and defaults of a release's chart can be looked up.
func canInspectChart(release *lint.Release) bool {
	return release.Chart != nil && release.Tools.Schemas != nil
}

// definesUsedAnchor reports whether the block of the key on the first line defines an anchor that a later line uses:
//
//	common: &defaults
//	  replicas: 2
//	web: *defaults
func definesUsedAnchor(lines []string, keyColumn int) bool {
	end := findBlockEnd(lines, keyColumn)
	block := strings.Join(lines[:end], "\n")
	if !strings.Contains(block, "&") {
		return false
	}

	for _, match := range anchorPattern.FindAllStringSubmatch(block, -1) {
		alias := "*" + match[1]
		if slices.ContainsFunc(lines[end:], func(line string) bool { return strings.Contains(line, alias) }) {
			return true
		}
	}

	return false
}

// findBlockEnd returns the index of the line after the block of the key on the first line. Columns start at 1.
func findBlockEnd(lines []string, keyColumn int) int {
	keyIndent := keyColumn - 1

	for i := 1; i < len(lines); i++ {
		text := strings.TrimLeft(lines[i], " \r")
		if text == "" || text[0] == '#' {
			continue
		}

		// YAML allows the items of a list to have the same indentation as their key.
		indent := len(lines[i]) - len(text)
		isOwnListItem := indent == keyIndent && strings.HasPrefix(text, "- ")
		if indent <= keyIndent && !isOwnListItem {
			return i
		}
	}

	return len(lines)
}
