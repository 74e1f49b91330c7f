package docs_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/docs"
)

func TestEveryCodeIsExplainedWithAFix(t *testing.T) {
	fix := regexp.MustCompile("(?m)^The fix lies outside |^(Fix|Example of a fix):\n\n(.+:\n\n)?(    |```)")
	for _, code := range docs.Codes() {
		for _, text := range []string{docs.Code(code), docs.Plain(code), docs.Entry(code)} {
			if !fix.MatchString(text) {
				t.Errorf("%s has no fix:\n%s", code, text)
			}
		}
	}
}

func TestACodeIsExplainedWithoutItsInputAndOutput(t *testing.T) {
	// One paragraph, and then only the diff of the fix.
	want := regexp.MustCompile("^(.+\n)+\nExample of a fix:\n\n```diff\n( .+\n)*(-.+\n)+(\\+.+\n)+```$")
	if got := docs.Code("FieldInvalid"); !want.MatchString(got) {
		t.Errorf("Code(FieldInvalid) = %q, want it to match %q", got, want)
	}
	if got := docs.Code("NoSuchCode") + docs.Entry("NoSuchCode"); got != "" {
		t.Errorf("explains an unknown code: %q", got)
	}
}

func TestAnEntryHasItsExampleAndItsPage(t *testing.T) {
	// Each part begins where the one before it ends.
	parts := []struct{ name, pattern string }{
		{name: "summary", pattern: `\S.+\n\n`},
		{name: "example", pattern: `    # examples/.+\n(    .+\n)+\n`},
		{name: "output", pattern: `    warning: .+ \[UnknownValue\]\n(    .+\n)+\n`},
		{name: "fix", pattern: `Fix:\n\n(     .+\n)*(    -.+\n)+(    \+.+\n)+\n`},
		{name: "paragraphs of one line, without backticks", pattern: "([^`\n]+\n\n)+"},
		{name: "page", pattern: `Manual: docs/reference/codes/values\.md#unknownvalue$`},
	}
	got := docs.Entry("UnknownValue")
	rest := got
	for _, part := range parts {
		match := regexp.MustCompile("^" + part.pattern).FindString(rest)
		if match == "" {
			t.Fatalf("want the %s (%q) at the start of:\n%s", part.name, part.pattern, rest)
		}
		rest = rest[len(match):]
	}

	// The entry has every paragraph of the short explanation, and adds the example, its output and the page.
	if got, want := strings.Count(got, "\n\n"), strings.Count(docs.Code("UnknownValue"), "\n\n")+3; got != want {
		t.Errorf("the entry has %d paragraph breaks, want %d", got, want)
	}

	linkFromRoot := regexp.MustCompile(`\w \(docs/command/[\w-]+\.md#[\w-]+\)`)
	if !linkFromRoot.MatchString(got) {
		t.Errorf("want a relative link as its text and a path from the root, got:\n%s", got)
	}

	for _, code := range docs.Codes() {
		if entry := docs.Entry(code); strings.Contains(entry, "```") || strings.Contains(entry, "<!--") || strings.Contains(entry, "](") {
			t.Errorf("the entry of %s has Markdown:\n%s", code, entry)
		}
	}
}
