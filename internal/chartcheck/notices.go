package chartcheck

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxNotesBytes is how much of the rendered NOTES.txt is searched.
	maxNotesBytes = 64 << 10
	// maxNotices is how many notices are reported for one release.
	maxNotices = 10
	// maxNoticeBytes is the length at which a notice is truncated.
	maxNoticeBytes = 600
)

var (
	// paragraphSeparator matches an empty line, or the "===" of a heading such as "=== WARNING".
	paragraphSeparator = regexp.MustCompile(`\n\s*\n|\n===`)
	// warningHeading matches a first line such as "=== NOTICE", and an optional second line such as "auth:".
	warningHeading = regexp.MustCompile(`^\s*(?:=== *)?(?:CRITICAL|WARNING|NOTICE)\s*\n(?:[\w-]+:\s*\n)?`)
	// deprecatedKey matches ".Values.auth.old is deprecated" or "The 'legacy' option will be removed".
	// It captures the key, and the closing quote if there is one.
	deprecatedKey = regexp.MustCompile(
		"([A-Za-z][\\w.\\[\\]-]*)([`'\"]?)(?: (?:value|key|option|setting|parameter|field))? " +
			`(?:is|are|has been|have been|will be) (?:now )?(?i:deprecated|renamed|removed)`,
	)
	// successLine matches "web 1.0 has been deployed successfully!", which charts print right below a notice.
	successLine = regexp.MustCompile(`(?im)^(?:\S+ ){1,3}has been (?:deployed|installed)(?: successfully)?[.!]$`)
	// plannedRemoval matches a sentence such as "The bundled database will be removed in 2.0."
	plannedRemoval = regexp.MustCompile(`will be removed|(?:planned|scheduled) for removal`)
)

// removalNotices turns the deprecation notices in a chart's rendered NOTES.txt into warnings.
// Controllers do not show the notes, so the user would otherwise miss them.
func (r Release) removalNotices(notes string) []finding.Fault {
	notes = notes[:min(len(notes), maxNotesBytes)]

	var warnings []finding.Fault
	for _, paragraph := range paragraphSeparator.Split(notes, -1) {
		notice := cleanNotice(paragraph)
		origin := r.findAffectedField(paragraph, notice)
		if origin.Field == "" {
			continue
		}

		message := fmt.Sprintf("chart %s says: %s", r.Chart.Ref, finding.Shorten(notice, maxNoticeBytes, "..."))
		warnings = append(warnings, Fault(finding.Warning, finding.ValueDeprecated, "", message).At(origin))
		if len(warnings) == maxNotices {
			break
		}
	}

	return warnings
}

// findAffectedField returns the field that a notice is about, or the zero Origin if it does not concern the user.
// Charts often print their notes whatever the values are. A notice therefore counts only if it deprecates a value that
// the user sets, or if it deprecates no key and announces a removal under a warning heading.
func (r Release) findAffectedField(paragraph, notice string) values.Origin {
	deprecatedPaths := parseDeprecatedPaths(notice)
	for _, path := range deprecatedPaths {
		if isInUse(values.At(r.Effective.Written(), path...)) {
			return r.Effective.Origin(path)
		}
	}

	if len(deprecatedPaths) == 0 && warningHeading.MatchString(paragraph) && plannedRemoval.MatchString(notice) {
		return r.findEnablingField(notice)
	}

	return values.Origin{}
}

// findEnablingField returns the field that enables a top-level component which a notice names, such as
// edge-proxy.enabled for "The bundled Edge Proxy will be removed". Otherwise it returns the release as a whole.
func (r Release) findEnablingField(notice string) values.Origin {
	written := r.Effective.Written()
	for _, component := range wordingOf(notice).mentions(written) {
		if len(component.path) != 1 {
			continue
		}

		for _, key := range []string{"install", "enabled"} {
			path := values.Path{component.path[0], key}
			if values.At(written, path...) == true {
				return r.Effective.Origin(path)
			}
		}
	}

	return values.Origin{Field: r.Fields.Spec}
}

// parseDeprecatedPaths returns the paths of the values that a notice calls deprecated, renamed or removed.
func parseDeprecatedPaths(notice string) []values.Path {
	var paths []values.Path
	for _, match := range deprecatedKey.FindAllStringSubmatch(notice, -1) {
		key := match[1]
		isQuoted := match[2] != ""
		if !isQuoted && !strings.Contains(key, ".") {
			continue // This is prose, as in "Support for legacy is deprecated".
		}

		key = strings.TrimPrefix(key, "Values.")
		key, _, _ = strings.Cut(key, "[") // auth.list[].size is reported at auth.list.
		paths = append(paths, strings.Split(key, "."))
	}

	return paths
}

// isInUse reports whether a value is set, and is neither false nor empty.
func isInUse(value any) bool {
	if !values.IsScalar(value) {
		return entries(value) > 0
	}

	return value != nil && value != false && value != ""
}

// cleanNotice returns a paragraph on one line, without its heading and without a success message.
func cleanNotice(paragraph string) string {
	text := warningHeading.ReplaceAllString(paragraph, "")
	text = successLine.ReplaceAllString(text, "")
	return strings.Join(strings.Fields(text), " ")
}
