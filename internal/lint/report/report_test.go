package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestGitHubCommandsEscapeTheirSeparatorsInFilesAndMessages(t *testing.T) {
	result := Line{
		File:     "a,b:c.yaml",
		Line:     2,
		Column:   3,
		Severity: "error",
		Message:  "100% wrong:\n  see, above",
		Code:     "RenderFailed",
	}

	var out strings.Builder
	if err := writeGitHub(&report{results: []Line{result}}, &out); err != nil {
		t.Fatalf("writing the report: %v", err)
	}

	want := "::error file=a%2Cb%3Ac.yaml,line=2,col=3,title=RenderFailed::a,b:c.yaml:2: 100%25 wrong:%0A  see, above\n"
	if got := out.String(); got != want {
		t.Errorf("output = %q, want %q", got, want)
	}
}

// The description of a SARIF rule is the first paragraph of the code's entry in the manual.
func TestEverySARIFDescriptionFitsGitHubsLimit(t *testing.T) {
	const limit = 1024

	for _, code := range docs.Codes() {
		rule := sarifRuleOf(finding.Code(code))
		for _, text := range []string{rule.Short.Text, rule.Full.Text} {
			if text == "" || len(text) > limit {
				t.Errorf("the entry of %s must start with a paragraph of 1 to %d characters: %q", code, limit, text)
			}
		}
	}
}

func TestFingerprintsStayWhenLinesMoveAndDifferFromEachOther(t *testing.T) {
	results := []Line{
		{
			File:    "in/a.yaml",
			Line:    4,
			Field:   "spec.hostname",
			Code:    "FieldDuplicate",
			Message: "duplicate key, first set on line 3",
		},
		{
			File:    "in/a.yaml",
			Line:    5,
			Field:   "spec.hostname",
			Code:    "FieldDuplicate",
			Message: "duplicate key, first set on line 3",
		},
		{File: "in/a.yaml", Line: 5, Field: "spec.edition", Code: "FieldInvalid"},
	}

	before := fingerprints(results)

	if distinct := slices.Compact(slices.Sorted(slices.Values(before))); len(distinct) != len(results) {
		t.Errorf("fingerprints = %q, want %d different ones", before, len(results))
	}

	for i := range results {
		results[i].Line += 10
		results[i].Message = strings.Replace(results[i].Message, "line 3", "line 13", 1)
	}
	if diff := cmp.Diff(before, fingerprints(results)); diff != "" {
		t.Errorf("fingerprints after the lines moved (-want +got):\n%s", diff)
	}
}

func TestPlainEscapesWhatATerminalOrCIWouldInterpret(t *testing.T) {
	tests := []struct {
		name string
		text string
		want string
	}{
		{name: "escapes control characters", text: "a\x1b[2J\rb\u202e", want: `a\x1b[2J\rb\u202e`},
		{name: "escapes a command at the start of a line", text: "a\r\n  ::add-mask::b", want: "a\n  \\::add-mask::b"},
		{name: "escapes a legacy command anywhere", text: "a ##[error]b", want: `a ##\[error]b`},
		{name: "keeps letters, tabs and other colons", text: "größe\t[::1] a::b", want: "größe\t[::1] a::b"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := Plain(tt.text)

			if got != tt.want {
				t.Errorf("Plain() = %q, want %q", got, tt.want)
			}
			if again := Plain(got); again != got {
				t.Errorf("Plain(%q) = %q, want escaped text unchanged", got, again)
			}
		})
	}
}

func TestNewlineInAFileOrFieldNameStartsNoLine(t *testing.T) {
	var out strings.Builder

	WriteLines(&out, []Line{{File: "a\n::error::b", Field: "c\nd"}}, false)

	if strings.Count(out.String(), "\n") != 1 {
		t.Errorf("output = %q, want one line", out.String())
	}
}
