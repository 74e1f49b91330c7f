package report

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestGitHubCommandsKeepTheirSyntaxWhateverTheTextIs(t *testing.T) {
	r := report{results: []Line{{File: "a,b:c.yaml", Line: 2, Column: 3, Severity: "error", Message: "100% wrong:\n  see, above", Code: "RenderFailed"}}}
	var out strings.Builder
	if err := writeGitHub(&r, &out); err != nil {
		t.Fatal(err)
	}
	if want := "::error file=a%2Cb%3Ac.yaml,line=2,col=3,title=RenderFailed::a,b:c.yaml:2: 100%25 wrong:%0A  see, above\n"; out.String() != want {
		t.Errorf("printed %q, want %q", out.String(), want)
	}
}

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
		{File: "in/a.yaml", Line: 4, Field: "spec.hostname", Code: "FieldDuplicate", Message: "duplicate key, first set on line 3"},
		{File: "in/a.yaml", Line: 5, Field: "spec.hostname", Code: "FieldDuplicate", Message: "duplicate key, first set on line 3"},
		{File: "in/a.yaml", Line: 5, Field: "spec.edition", Code: "FieldInvalid"},
	}
	before, seen := fingerprints(results), map[string]bool{}
	for i := range results {
		results[i].Line += 10
		results[i].Message = strings.Replace(results[i].Message, "line 3", "line 13", 1)
		seen[before[i]] = true
	}
	for i, after := range fingerprints(results) {
		if after != before[i] {
			t.Errorf("result %d has another fingerprint after its line moved", i)
		}
	}
	if len(seen) != len(results) {
		t.Errorf("%d results have %d fingerprints", len(results), len(seen))
	}
}

func TestUserTextStaysText(t *testing.T) {
	for text, want := range map[string]string{
		"a\x1b[2J\rb\u202e":    `a\x1b[2J\rb\u202e`,
		"a\r\n  ::add-mask::b": "a\n  \\::add-mask::b",
		"a ##[error]b":         `a ##\[error]b`,
		"größe\t[::1] a::b":    "größe\t[::1] a::b",
	} {
		if got := Plain(text); got != want || Plain(got) != got {
			t.Errorf("Plain(%q) = %q, want %q", text, got, want)
		}
	}
	var out strings.Builder
	WriteLines(&out, []Line{{File: "a\n::error::b", Field: "c\nd"}}, false)
	if strings.Count(out.String(), "\n") != 1 {
		t.Errorf("a name starts a line: %q", out.String())
	}
}
