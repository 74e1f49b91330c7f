package chartcheck

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxNotes is how many bytes of the notes are read, maxNotices how many notices are relayed,
	// and maxNotice how many bytes of each.
	maxNotes   = 64 << 10
	maxNotices = 10
	maxNotice  = 600
)

var (
	// paragraphStart is an empty line, or a heading such as "=== WARNING", which stays with its paragraph.
	paragraphStart = regexp.MustCompile(`\n\s*\n|\n===`)
	heading        = regexp.MustCompile(`^\s*(?:=== *)?(?:CRITICAL|WARNING|NOTICE)\s*\n(?:[\w-]+:\s*\n)?`)
	deprecatedKey  = regexp.MustCompile(
		"([A-Za-z][\\w.\\[\\]-]*)([`'\"]?)(?: (?:value|key|option|setting|parameter|field))? " +
			`(?:is|are|has been|have been|will be) (?:now )?(?i:deprecated|renamed|removed)`,
	)
	// greeting is a line that charts print right below a notice.
	greeting      = regexp.MustCompile(`(?im)^(?:\S+ ){1,3}has been (?:deployed|installed)(?: successfully)?[.!]$`)
	comingRemoval = regexp.MustCompile(`will be removed|(?:planned|scheduled) for removal`)
)

// removalNotices relays what the notes of a chart say about coming removals, which no applier
// shows. Notes are often printed whatever the values are, so a paragraph counts only if it is about
// a written value, or has a heading that marks it as a warning.
func (r Release) removalNotices(notes string) []finding.Fault {
	var out []finding.Fault
	for _, paragraph := range paragraphStart.Split(notes[:min(len(notes), maxNotes)], -1) {
		text := strings.Join(
			strings.Fields(greeting.ReplaceAllString(heading.ReplaceAllString(paragraph, ""), "")),
			" ",
		)
		origin, named := r.deprecatedValue(text)
		if !named && heading.MatchString(paragraph) && comingRemoval.MatchString(text) {
			origin = r.switchOf(text)
		}
		if origin.Field == "" || len(out) == maxNotices {
			continue
		}
		if len(text) > maxNotice {
			text = strings.ToValidUTF8(text[:maxNotice], "") + "..."
		}
		out = append(
			out,
			Fault(
				finding.Warning,
				finding.ValueDeprecated,
				"",
				fmt.Sprintf("chart %s says: %s", r.Chart.Ref, text),
			).At(origin),
		)
	}

	return out
}

// deprecatedValue returns the written value that a text calls deprecated, and whether it calls any
// value so. A plain word is a key only in quotes.
func (r Release) deprecatedValue(text string) (origin values.Origin, named bool) {
	for _, match := range deprecatedKey.FindAllStringSubmatch(text, -1) {
		if match[2] == "" && !strings.Contains(match[1], ".") {
			continue
		}
		named = true
		name, _, _ := strings.Cut(strings.TrimPrefix(match[1], "Values."), "[")
		path := strings.Split(name, ".")
		value := values.At(r.Effective.Written(), path...)
		isOff := value == nil || value == false || value == ""
		hasContent := values.IsScalar(value) || entries(value) > 0
		if hasContent && !isOff {
			return r.Effective.Origin(path), true
		}
	}

	return values.Origin{}, named
}

// switchOf returns the written switch that turns on a component which a text names, or else the release as a whole.
func (r Release) switchOf(text string) values.Origin {
	written := r.Effective.Written()
	for _, m := range wordingOf(text).mentions(written) {
		for _, key := range []string{"install", "enabled"} {
			if path := append(slices.Clip(m.path), key); len(m.path) == 1 && values.At(written, path...) == true {
				return r.Effective.Origin(path)
			}
		}
	}
	return values.Origin{Field: r.Fields.Spec}
}
