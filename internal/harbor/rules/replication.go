package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// validDestNamespace matches an OCI repository name such as team_a/mirror. Harbor also allows a leading host.
var validDestNamespace = regexp.MustCompile(
	`^([a-zA-Z0-9]+((\.|-+)[a-zA-Z0-9]+)*(:\d+)?/)?` + // host and port
		`[a-z0-9]+(([._/]|__|-+)[a-z0-9]+)*$`, // path
)

// checkReplication reports the settings of a ReplicationPolicy that Harbor rejects, ignores, or applies differently
// from how they read.
func checkReplication(spec v1alpha1.ReplicationPolicySpec) []finding.Fault {
	findings := slices.Concat(
		checkTrigger(spec),
		checkRepeatedFilters(spec.Filters, "name"),
		checkRepeatedFilters(spec.Filters, "tag"),
	)

	for i, filter := range spec.Filters {
		field := fmt.Sprintf("spec.filters[%d].value", i)
		findings = append(findings, checkFilterValue(field, filter)...)
	}

	if spec.SourceRegistryRef != nil && spec.DestinationRegistryRef != nil {
		warning := warn(finding.HarborValueInvalid, "spec.destinationRegistryRef",
			"Harbor refuses two registries, unless one of them has the address of this Harbor")
		findings = append(findings, withRemedy(warning, "remove the reference that stands for this Harbor")...)
	}

	if spec.DestNamespace != "" && !validDestNamespace.MatchString(spec.DestNamespace) {
		rejection := reject(finding.HarborValueInvalid, "spec.destNamespace",
			`must be a repository path of lower-case letters and digits, such as "team-a/mirror" (found %q)`,
			spec.DestNamespace)
		findings = append(findings, rejection...)
	}

	return findings
}

// checkTrigger warns about an event trigger or a cron expression that never starts a replication.
func checkTrigger(spec v1alpha1.ReplicationPolicySpec) []finding.Fault {
	trigger := spec.Trigger
	if trigger == nil {
		return nil
	}

	pullsIntoHarbor := spec.SourceRegistryRef != nil && spec.DestinationRegistryRef == nil
	if trigger.Type == "event_based" && pullsIntoHarbor {
		warning := warn(finding.RuleMisread, "spec.trigger.type",
			"Harbor gets no events from a source registry, so this never triggers")
		return withRemedy(warning, "use scheduled")
	}

	hasCron := trigger.Settings != nil && trigger.Settings.Cron != ""
	if trigger.Type != "scheduled" && hasCron {
		return warn(finding.HarborFieldIgnored, "spec.trigger.settings.cron",
			"has no effect unless the trigger's type is scheduled")
	}

	return nil
}

// checkFilterValue checks that the schemaless value of a filter suits the filter's type.
func checkFilterValue(field string, filter v1alpha1.ReplicationFilter) []finding.Fault {
	value := decodeJSON(filter.Value.Raw)
	if value == nil {
		return nil // Validation against the CRD reports the missing value.
	}
	if filter.Type == "label" {
		return checkLabelFilter(field, filter, value)
	}

	text, isString := value.(string)
	if !isString {
		return reject(finding.HarborValueInvalid, field,
			`a %s filter takes one string, such as "1.0" or "{a,b}" (found %s)`, filter.Type, quoteJSON(value))
	}

	switch filter.Type {
	case "name":
		return checkPattern(field, text, repositoryPath)
	case "tag":
		return checkPattern(field, text, tagName)
	case "resource":
		if text != "image" && text != "artifact" {
			return reject(finding.HarborValueInvalid, field, "must be image or artifact (found %s)", quoteJSON(text))
		}
	}

	return nil
}

// checkLabelFilter requires the decoded value to be a list of labels, and warns about excluding several at once.
func checkLabelFilter(field string, filter v1alpha1.ReplicationFilter, value any) []finding.Fault {
	if text, isString := value.(string); isString {
		rejection := reject(finding.HarborValueInvalid, field, "a label filter takes a list")
		return withRemedy(rejection, "write %s", quoteJSON(listSeparator.Split(text, -1)))
	}

	var labels []string
	if json.Unmarshal(filter.Value.Raw, &labels) != nil {
		return reject(finding.HarborValueInvalid, field,
			"a label filter takes a list of strings (found %s)", quoteJSON(value))
	}

	if len(labels) > 1 && filter.Decoration == "excludes" {
		warning := warn(finding.RuleMisread, field, "Harbor excludes only artifacts that have all of these labels")
		return withFixes(warning, finding.Fix{When: "to exclude any of them", Do: "write one filter per label"})
	}

	return nil
}

// checkRepeatedFilters rejects several matching filters of one type, such as the names a/b and a/c.
// They look like alternatives, but Harbor requires an artifact to match all of them.
func checkRepeatedFilters(filters []v1alpha1.ReplicationFilter, filterType string) []finding.Fault {
	var patterns []string
	lastIndex := 0
	for i, filter := range filters {
		pattern, _ := decodeJSON(filter.Value.Raw).(string)
		if filter.Type == filterType && filter.Decoration != "excludes" && pattern != "" {
			patterns = append(patterns, pattern)
			lastIndex = i
		}
	}

	if len(patterns) <= 1 {
		return nil
	}

	rejection := reject(finding.RuleMisread, fmt.Sprintf("spec.filters[%d]", lastIndex),
		"Harbor replicates only what matches all %d %s filters at once", len(patterns), filterType)
	return withFixes(rejection, finding.Fix{
		When: "to replicate what matches any",
		Do:   fmt.Sprintf("write one filter with value %q", joinPatterns(patterns...)),
	})
}

// CheckLabelFilters warns about label filters when the source registry is not a Harbor, and therefore has no labels.
// sourceType is the type of the source Registry. It is empty if the policy has none, or if the type is unknown.
func CheckLabelFilters(spec v1alpha1.ReplicationPolicySpec, sourceType string) []finding.Fault {
	if sourceType == "" || sourceType == "harbor" {
		return nil
	}

	var findings []finding.Fault
	for i, filter := range spec.Filters {
		labels, _ := decodeJSON(filter.Value.Raw).([]any)
		if filter.Type != "label" || len(labels) == 0 {
			continue
		}

		verb := cmp.Or(filter.Decoration, "matches")
		warning := warn(finding.RuleMisread, fmt.Sprintf("spec.filters[%d]", i),
			"%s no artifact, because a registry of type %q has no labels", verb, sourceType)
		findings = append(findings, withRemedy(warning, "filter by name or tag instead")...)
	}

	return findings
}
