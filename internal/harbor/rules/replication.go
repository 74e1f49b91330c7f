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

// repositoryName is the OCI grammar of a repository, with the optional leading host that Harbor allows too.
var repositoryName = regexp.MustCompile(
	`^([a-zA-Z0-9]+((\.|-+)[a-zA-Z0-9]+)*(:\d+)?/)?[a-z0-9]+(([._/]|__|-+)[a-z0-9]+)*$`,
)

func checkReplication(spec v1alpha1.ReplicationPolicySpec) []finding.Fault {
	out := slices.Concat(
		checkTrigger(spec),
		checkRepeatedFilters(spec.Filters, "name"),
		checkRepeatedFilters(spec.Filters, "tag"),
	)
	for i, filter := range spec.Filters {
		out = append(out, checkFilter(fmt.Sprintf("spec.filters[%d].value", i), filter)...)
	}

	if spec.SourceRegistryRef != nil && spec.DestinationRegistryRef != nil {
		out = append(out, advise(warn(finding.HarborValueInvalid, "spec.destinationRegistryRef",
			"Harbor refuses two registries, unless one of them has the address of this Harbor"),
			"remove the reference that stands for this Harbor")...)
	}
	if spec.DestNamespace != "" && !repositoryName.MatchString(spec.DestNamespace) {
		out = append(out, reject(
			finding.HarborValueInvalid,
			"spec.destNamespace",
			`must be a repository path of lower-case letters and digits, such as "team-a/mirror" (found %q)`,
			spec.DestNamespace,
		)...)
	}

	return out
}

func checkTrigger(spec v1alpha1.ReplicationPolicySpec) []finding.Fault {
	switch t := spec.Trigger; {
	case t == nil:
	case t.Type == "event_based" && spec.SourceRegistryRef != nil && spec.DestinationRegistryRef == nil:
		return advise(
			warn(
				finding.RuleMisread,
				"spec.trigger.type",
				"Harbor gets no events from a source registry, so this never triggers",
			),
			"use scheduled",
		)
	case t.Type != "scheduled" && t.Settings != nil && t.Settings.Cron != "":
		return warn(
			finding.HarborFieldIgnored,
			"spec.trigger.settings.cron",
			"has no effect unless the trigger's type is scheduled",
		)
	}
	return nil
}

func checkFilter(field string, filter v1alpha1.ReplicationFilter) []finding.Fault {
	value := decode(filter.Value.Raw)
	switch text, isString := value.(string); {
	case value == nil: // The CRD requires it.
	case filter.Type == "label" && isString:
		return advise(reject(finding.HarborValueInvalid, field, "a label filter takes a list"),
			"write %s", encode(separators.Split(text, -1)))
	case filter.Type == "label":
		return checkLabels(field, filter)
	case !isString:
		return reject(
			finding.HarborValueInvalid,
			field,
			`a %s filter takes one string, such as "1.0" or "{a,b}" (found %s)`,
			filter.Type,
			encode(value),
		)
	case filter.Type == "name":
		return checkPattern(field, text, repositoryPaths)
	case filter.Type == "tag":
		return checkPattern(field, text, tags)
	case filter.Type == "resource" && text != "image" && text != "artifact":
		return reject(finding.HarborValueInvalid, field, "must be image or artifact (found %s)", encode(text))
	}

	return nil
}

func checkLabels(field string, filter v1alpha1.ReplicationFilter) []finding.Fault {
	var labels []string
	if json.Unmarshal(filter.Value.Raw, &labels) != nil {
		return reject(
			finding.HarborValueInvalid,
			field,
			"a label filter takes a list of strings (found %s)",
			encode(decode(filter.Value.Raw)),
		)
	}
	if len(labels) > 1 && filter.Decoration == "excludes" {
		return withFixes(
			warn(finding.RuleMisread, field, "Harbor excludes only artifacts that have all of these labels"),
			finding.Fix{
				When: "to exclude any of them",
				Do:   "write one filter per label",
			},
		)
	}
	return nil
}

// checkRepeatedFilters reports filters of one type that read as alternatives. Harbor requires all of them.
func checkRepeatedFilters(filters []v1alpha1.ReplicationFilter, kind string) []finding.Fault {
	var patterns []string
	last := 0
	for i, filter := range filters {
		pattern, _ := decode(filter.Value.Raw).(string)
		if filter.Type == kind && filter.Decoration != "excludes" && pattern != "" {
			patterns = append(patterns, pattern)
			last = i
		}
	}

	if len(patterns) <= 1 {
		return nil
	}

	return withFixes(
		reject(
			finding.RuleMisread,
			fmt.Sprintf("spec.filters[%d]", last),
			"Harbor replicates only what matches all %d %s filters at once",
			len(patterns),
			kind,
		),
		finding.Fix{
			When: "to replicate what matches any",
			Do:   fmt.Sprintf("write one filter with value %q", union(patterns...)),
		},
	)
}

// LabelFilters reports the label filters of a policy whose source is a registry of a type without labels.
func LabelFilters(spec v1alpha1.ReplicationPolicySpec, sourceType string) []finding.Fault {
	if sourceType == "" || sourceType == "harbor" {
		return nil
	}
	var out []finding.Fault
	for i, filter := range spec.Filters {
		if labels, _ := decode(filter.Value.Raw).([]any); filter.Type == "label" && len(labels) > 0 {
			found := warn(
				finding.RuleMisread,
				fmt.Sprintf("spec.filters[%d]", i),
				"%s no artifact, because a registry of type %q has no labels",
				cmp.Or(filter.Decoration, "matches"),
				sourceType,
			)
			out = append(out, advise(found, "filter by name or tag instead")...)
		}
	}
	return out
}
