package config

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Users accept a finding with an ignore that names its code, field or object. Such an ignore must keep matching
// when a new version of Portcullis reports the finding differently. This file maps today's findings to their
// former codes, fields and names. Extend it whenever one of them changes.

// chartValuesField is the field of a GitLabCore resource that holds Helm values.
const chartValuesField = "spec.chart.values"

// keyInListItem matches the part of a path after its last list index, such as "[0].topics", and captures the index.
var keyInListItem = regexp.MustCompile(`(\[\d+\])\.[^\[]+$`)

// formerCodes returns the codes under which earlier versions reported a finding.
func formerCodes(entry *lint.Entry, f lint.Finding) []finding.Code {
	buildProblem := entry.Document.Problem
	needsKSOPS := buildProblem != nil && buildProblem.Unchecked == build.CauseKSOPS

	switch {
	case f.FormerCode != "":
		return []finding.Code{f.FormerCode}
	case f.Unchecked == build.CauseIgnoredByGit:
		return []finding.Code{finding.ManifestInvalid, finding.ReferenceMissing}
	case f.Code == finding.NotCompared && needsKSOPS:
		return []finding.Code{finding.NotBuilt}
	case f.Code == finding.ManifestInvalid && entry.Document.OfEmptyBase, entry.Document.OfMergePatches:
		return []finding.Code{finding.NotBuilt}
	default:
		return nil
	}
}

// formerFields returns the fields at which earlier versions reported a finding. A GitLabCore that omits
// object storage, PostgreSQL or Redis used to be reported at the corresponding chart values.
func formerFields(f lint.Finding) []string {
	if f.FormerField != "" {
		return []string{f.FormerField}
	}
	if f.Code != finding.RenderFailed {
		return nil
	}

	switch f.Field {
	case "spec.objectStorage":
		return []string{chartValuesField, chartValuesField + ".global.appConfig.object_store"}
	case "spec.postgresql":
		return []string{chartValuesField + ".global.psql.host", chartValuesField + ".global.psql.password.secret"}
	case "spec.redis":
		return []string{chartValuesField + ".global.redis.host"}
	default:
		return nil
	}
}

// isRefusedListItem reports whether a chart fails on a key of a list item. That used to be reported at the item's name.
func isRefusedListItem(f lint.Finding) bool {
	return f.Code == finding.RenderFailed && slices.ContainsFunc(f.Keys(), keyInListItem.MatchString)
}

// itemNamePath turns "pods[0].topics" into "pods[0].name".
func itemNamePath(path string) string {
	return keyInListItem.ReplaceAllString(path, "${1}.name")
}

// formerKeys returns the former fields in both spellings that an ignore's key may use,
// such as "spec.chart.values.global.redis.host" and "global.redis.host".
func formerKeys(entry *lint.Entry, f lint.Finding) []string {
	fields := formerFields(f)
	keys := make([]string, 0, 2*len(fields))
	for _, field := range fields {
		keys = append(keys, field, strings.TrimPrefix(field, chartValuesField+"."))
	}

	if f.FormerField != "" {
		movedKeys, _ := entry.AtFormerField(f)
		keys = append(keys, movedKeys...)
	}
	if isRefusedListItem(f) {
		for _, key := range f.Keys() {
			keys = append(keys, itemNamePath(key))
		}
	}
	return keys
}

// formerPositions returns the positions at which a finding used to be reported.
func formerPositions(entry *lint.Entry, f lint.Finding) []repo.Position {
	fields := formerFields(f)
	positions := make([]repo.Position, 0, len(fields))
	for _, field := range fields {
		positions = append(positions, entry.Locate(finding.Fault{Field: field}))
	}

	if f.FormerSource != (values.Source{}) {
		_, inSource := entry.AtFormerField(f)
		positions = append(positions, inSource)
	}
	if isRefusedListItem(f) {
		atName := f.OriginalFault()
		if atName.Source.Path == "" {
			atName.Field = itemNamePath(atName.Field)
		} else {
			atName.Source.Path = itemNamePath(atName.Source.Path)
		}
		positions = append(positions, entry.Locate(atName))
	}
	return positions
}

// formerComments returns the ignore comments for the lines at which a finding used to be reported.
func formerComments(entry *lint.Entry, f lint.Finding, comments rulesByLine) []*ignoreRule {
	var rules []*ignoreRule
	for _, position := range formerPositions(entry, f) {
		rules = slices.Concat(rules, comments.forLine(position))
	}
	return rules
}

// formerNames returns the names that a rendered object had while the parameters of its ApplicationSet were unknown.
// An Application "web-{{name}}" is then rendered under the example name "web-name", which an ignore may still use
// after a file has supplied the real name.
func formerNames(entry *lint.Entry, object finding.Object) []finding.Object {
	if entry.Application() == "" || object.Name == "" {
		return nil
	}

	expanded := entry.ExpandApplicationSet()

	var names []finding.Object
	for _, application := range slices.Concat(expanded.Applications, expanded.Unbound) {
		name := values.StringAt(application, "metadata", "name")
		hasUnknownParameter := applicationset.HasMark(name)
		mayBeSame := values.MayBeEqual(
			applicationset.Unqualified(name),
			applicationset.Unqualified(entry.Application()),
		)
		if !hasUnknownParameter || !mayBeSame {
			continue
		}

		release := entry.Release.Key
		former := object
		former.Name = strings.Replace(object.Name, release.Name, applicationset.Example(name), 1)
		if object.Namespace == release.Namespace {
			namespace := values.StringAt(application, "spec", "destination", "namespace")
			former.Namespace = applicationset.Example(namespace)
		}
		names = append(names, former)
	}

	return names
}
