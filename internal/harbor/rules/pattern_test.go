package rules_test

import "testing"

// Harbor accepts any pattern, and one that matches nothing can make a retention policy delete everything.
func TestTagPatternThatHarborMisreadsIsReportedWithItsCorrection(t *testing.T) {
	tests := []specCase{
		// Valid globs get no finding.
		{input: "**"},
		{input: "v*"},
		{input: "{v*,latest}"},
		{input: "v1.*"},
		{input: "v*.*.*"},
		{input: "*-rc.*"},
		{input: `v1\.?`},
		{input: "[^a-f]*"},
		{input: "V{1,2{,.*}}"},
		{input: "{a,b}-{c,d}"},
		{input: `[0-9\-]*`},
		{input: "_x"},
		{input: "app{-a,.b}"},

		// Lists without braces, and stray spaces.
		{input: "v*,latest", want: refused, wantText: `write "{v*,latest}"`},
		{input: "{a,b},c", want: refused, wantText: `write "{{a,b},c}"`},
		{input: "{ v*, latest }", want: refused, wantText: `write "{v*,latest}"`},
		{input: "v* latest", want: refused, wantText: `write "{v*,latest}"`},
		{input: "v*|latest", want: refused, wantText: `write "{v*,latest}"`},
		{input: "[v*, latest]", want: refused, wantText: `write "{v*,latest}"`},
		{input: "[prod,latest]", want: refused, wantText: `write "{prod,latest}"`},
		{input: "latest ", want: refused, wantText: `write "latest"`},

		// Regular expressions.
		{input: "^(v.*|main)$", want: refused, wantText: `write "{v*,main}"`},
		{input: `v\d+`, want: refused, wantText: `write "v[0-9]*"`},
		{input: "v*.*.*$", want: refused, wantText: `write "v*.*.*"`},
		{input: "^release-*.*", want: refused, wantText: `write "release-*.*"`},
		{input: `^v\d*.*`, want: refused, wantText: `write "v[0-9]*"`},
		{input: ".*", want: refused, wantText: `write "**"`},
		{input: "release-.*", want: warned, wantText: `write "release-*"`},

		// Negations as a shell or .gitignore writes them.
		{input: "[!a]*", want: refused, wantText: `write "[^a]*"`},
		{input: "!dev", want: refused, wantText: "decoration: excludes"},

		// Broken syntax.
		{input: "{v*,latest", want: refused, wantText: "not closed"},
		{input: "v[0-9", want: refused, wantText: "not closed"},
		{input: "[a-z-]*", want: refused, wantText: "malformed"},

		// Characters that no tag has.
		{input: "web:v1", want: refused, wantText: `no tag contains ":"`},
		{input: "release/*", want: refused, wantText: `no tag contains "/"`},
		{input: "v1–*", want: refused, wantText: `no tag contains "–"`},
	}

	runSpecCases(t, "RetentionPolicy",
		"{projectRef: {name: apps}, rules: [{template: always, tagSelectors: [{pattern: '%s'}]}]}", tests)
	runSpecCases(t, "ImmutableTagRule", "{projectRef: {name: apps}, tagSelectors: [{pattern: '%s'}]}", tests)
	runSpecCases(t, "ReplicationPolicy",
		"{sourceRegistryRef: {name: hub}, filters: [{type: tag, value: '%s'}]}", tests)
}

func TestRepositoryPatternThatHarborMisreadsIsReportedWithItsCorrection(t *testing.T) {
	tests := []specCase{
		// Valid globs get no finding.
		{input: "**"},
		{input: "team/**"},
		{input: "**/{api,web}"},
		{input: "{a/**,b/**}"},
		{input: "apps"},

		// Patterns that no repository can match.
		{input: "api,web", want: refused, wantText: `write "{api,web}"`},
		{input: "Web", want: refused, wantText: `write "web"`},
		{input: "team/", want: refused, wantText: `write "team/**"`},
		{input: "/web", want: refused, wantText: `write "web"`},

		// Patterns that match less than they seem to. The project is named apps.
		{input: "team**", want: warned, wantText: "does not match a slash"},
		{input: "{**/api,b}", want: warned, wantText: "does not match a slash"},
		{input: "apps/**", want: warned, wantText: `remove "apps/"`},
	}

	const scope = "scopeSelectors: {repository: [{pattern: '%s'}]}"
	runSpecCases(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: always, "+scope+"}]}", tests)
	runSpecCases(t, "ImmutableTagRule", "{projectRef: {name: apps}, "+scope+"}", tests)
}

func TestCorrectedPatternIsTheRemedyOfItsFinding(t *testing.T) {
	const rule = "{template: always, tagSelectors: [{pattern: 'a,b'}]}"
	policy := resource(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: ["+rule+"]}")

	got := onlyFinding(t, review(t, policy, nil).Faults)

	if want := `write "{a,b}"`; got.Remedy != want {
		t.Errorf("remedy = %q, want %q", got.Remedy, want)
	}
}

func TestBracesThatHarborReadsDifferentlyAreReported(t *testing.T) {
	tests := []specCase{
		// Valid alternatives get no finding.
		{input: "latest{,-alpine}"},
		{input: "v*{,-a}-x"},
		{input: "v{1,2}.*"},
		{input: "{v*,v*-alpine}"},

		// Repeat counts of regular expressions.
		{input: "[0-9a-f]{40}", want: refused, wantText: "repeat count"},
		{input: "sha-?{7,}", want: refused, wantText: "repeat count"},
		{input: "v[0-9]{1,3}", want: warned, wantText: "repeat count"},

		// Ranges of a shell.
		{input: "v{1..9}.*", want: refused, wantText: "literally"},
		{input: "{a..f}*", want: refused, wantText: "literally"},

		// An empty alternative at the end does not match after a star.
		{input: "v*{,-alpine}", want: refused, wantText: "empty alternative"},
		{input: "v*{-a,}", want: refused, wantText: "empty alternative"},
		{input: "{latest,v*{-a,,-b}}", want: refused, wantText: "empty alternative"},
	}

	runSpecCases(t, "RetentionPolicy",
		`{projectRef: {name: apps}, rules: [{template: always, tagSelectors: [{pattern: '%s'}]}]}`, tests)
	runSpecCases(t, "ImmutableTagRule", `{projectRef: {name: apps}, tagSelectors: [{pattern: '%s'}]}`, tests)
	runSpecCases(t, "ReplicationPolicy",
		`{destinationRegistryRef: {name: mirror}, filters: [{type: tag, value: '%s'}]}`, tests)
}
