// Package accept implements the annotation with which a user accepts single findings of a resource:
//
//	portcullis.dev/accept: SettingInvalid spec.chart.values.global.time_zone
//
// An accepted warning is dropped, and an accepted error becomes a warning. The checks that the webhook, the
// reconcilers and the CLI share apply the annotation, so all three reach the same verdict.
package accept

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Annotation lists the accepted findings of a resource. Each line has a code and a field.
const Annotation = "portcullis.dev/accept"

// maxLines limits the work on an annotation, and the number of warnings about it.
const maxLines = 100

// A finding that depends on values from a ConfigMap or a Secret may be withheld from a reader. It is then reported
// at one of these fields, which it shares with other findings.
const (
	wholeSpec  = "spec"
	valuesFrom = "spec.chart.valuesFrom"
)

// Entry names the findings with one code at one field.
type Entry struct {
	Code  finding.Code
	Field string
}

// ForSetting returns the entry that accepts a finding with a Setting, even if its value is in valuesFrom.
func ForSetting(fault finding.Fault) Entry {
	return Entry{Code: fault.Code, Field: "spec.chart.values." + fault.Setting}
}

// String returns the entry as a line of the annotation.
func (e Entry) String() string {
	return string(e.Code) + " " + e.Field
}

// List is the content of the annotation. The zero value accepts nothing.
type List struct {
	// lines holds the valid entries in their order.
	lines []line
	// invalid holds a warning for each line that can never accept a finding.
	invalid []finding.Fault
}

type line struct {
	Entry
	number int
}

// Parse reads the annotation among the annotations of a resource.
func Parse(annotations map[string]string) List {
	var list List
	number := 0
	for text := range strings.Lines(annotations[Annotation]) {
		number++
		words := strings.Fields(text)
		if len(words) == 0 {
			continue
		}
		if number > maxLines {
			problem := fmt.Sprintf("only the first %d lines are read", maxLines)
			list.invalid = append(list.invalid, invalidLine(number, problem, "correct some of the findings"))
			break
		}

		// The field is the rest of the line, because a quoted key can contain spaces.
		field := strings.TrimPrefix(strings.TrimSpace(text), words[0])
		entry := Entry{Code: finding.Code(words[0]), Field: strings.TrimSpace(field)}
		if problem, remedy := entry.validate(); problem != "" {
			list.invalid = append(list.invalid, invalidLine(number, problem, remedy))
			continue
		}
		list.lines = append(list.lines, line{Entry: entry, number: number})
	}
	return list
}

var (
	codePattern = regexp.MustCompile(`^[A-Za-z]{1,40}$`)
	// fieldPattern matches a field of the spec as findings print it, such as spec.a[0]["b c"].
	fieldPattern = regexp.MustCompile(`^spec(\.[^\s.\[\]*,:]+|\[\d+\]|\["([^"\\]|\\.)*"\])*$`)
)

// validate returns why the entry can never accept a finding, and what to do. Both are empty for a valid entry.
func (e Entry) validate() (problem, remedy string) {
	const format = `write one finding to a line, as "CODE FIELD", with the field exactly as it is printed`

	switch {
	case !codePattern.MatchString(string(e.Code)) || e.Field == "":
		return "it is not a code and a field", format
	case !slices.Contains(Codes(), e.Code):
		if intended := intendedCode(e.Code); intended != "" {
			return fmt.Sprintf("%q is not a finding code", e.Code), finding.DidYouMean(intended)
		}
		return fmt.Sprintf("%q is not a code that can be accepted", e.Code), "remove the line"
	case strings.HasPrefix(e.Field, valuesFrom):
		return "a finding in referenced values cannot be accepted",
			"move the value to spec.chart.values, and accept the finding there"
	case e.Field == wholeSpec:
		return "a finding about the whole spec cannot be accepted", "remove the line"
	case !fieldPattern.MatchString(e.Field):
		return "the code is not followed by one field of the spec", format
	default:
		return "", ""
	}
}

func invalidLine(number int, problem, remedy string) finding.Fault {
	return lineWarning(finding.AcceptInvalid, number, problem, remedy)
}

func lineWarning(code finding.Code, number int, problem, remedy string) finding.Fault {
	return finding.Fault{
		Severity: finding.Warning,
		Code:     code,
		Field:    values.Path{"metadata", "annotations", Annotation}.String(),
		Message:  fmt.Sprintf("line %d has no effect: %s", number, problem),
		Remedy:   remedy,
		Value:    finding.Digest(problem),
	}
}
