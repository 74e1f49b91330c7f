package rules_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// retaining returns the spec of a policy. Each rule is TEMPLATE[=NUMBER] [TAGS [REPOSITORIES]], and "!" excludes tags.
func retaining(rules string) string {
	var out []string
	for rule := range strings.SplitSeq(rules, "; ") {
		parts := append(strings.Fields(rule), "**", "**")
		template, n, counted := strings.Cut(parts[0], "=")
		text := fmt.Sprintf(`{"template":%q`, template)
		if counted {
			text += fmt.Sprintf(`,"params":{%q:%s}`, template, n)
		}
		decoration := "matches"
		if strings.HasPrefix(parts[1], "!") {
			decoration = "excludes"
		}
		out = append(out, text+fmt.Sprintf(`,"tagSelectors":[{"decoration":%q,"pattern":%q}],"scopeSelectors":{"repository":[{"pattern":%q}]}}`,
			decoration, strings.TrimPrefix(parts[1], "!"), parts[2]))
	}
	return `{"projectRef":{"name":"shop"},"rules":[` + strings.Join(out, ",") + `]}`
}

func TestAnUpdateThatKeepsLessGetsAWarning(t *testing.T) {
	for _, c := range [][3]string{
		{"latestPushedK=20; always v*", "latestPushedK=20", `the earlier rules[1] (always) retained tags such as "v1"; now latestPushedK 20 decides`},
		{"latestPushedK=20", "latestPushedK=19", "(latestPushedK 20)"},
		{"nDaysSinceLastPush=30", "nDaysSinceLastPull=30; nDaysSinceLastPush=1", "now nDaysSinceLastPush 1 decides"},
		{"always {v*,latest}", "always v*", `"latest"; no rule retains them now`},
		{"always v[0-9]*", "always v[1-9].*", `"v11"`},
		{"always !pr-*", "always !{pr,rc}-*", `"rc-1"`},
		{"latestPushedK=5 v*; always main", "latestPushedK=9; always main", "counts other artifacts too"},
		{"latestPushedK=5 ** web", "latestPushedK=5", `no earlier rule applied to tags such as "latest" in a repository such as "app"`},
		{"latestPushedK=5; always v*", "latestPushedK=5; always v* team/**", `in a repository such as "app"`},

		{"latestPushedK=20", "latestPushedK=50; always v*", ""},
		{"latestPushedK=20; always v*", "always v*; latestPushedK=20", ""},
		{"always v1*; always v2*", "always v*", ""},
		{"always {v*,latest}", "always v*; always latest", ""},
		{"latestPushedK=5", "latestPushedK=5 v*; latestPushedK=5 !v*", ""},
		{"latestPushedK=5; latestPushedK=3", "latestPushedK=5", ""},
		{"lastXDays=7 v*", "nDaysSinceLastPush=7", ""},
		{"latestPushedK=5 ** web; latestPushedK=5 ** api", "latestPushedK=5 ** web", ""},
		{"latestPushedK=5 ** web", "latestPushedK=5 ** web; always ** api", ""},
		{"always " + strings.Repeat("{a,b}", 200), "always x", ""},
	} {
		var texts []string
		for _, f := range review(t, resource(t, "RetentionPolicy", retaining(c[1])), resource(t, "RetentionPolicy", retaining(c[0]))).Faults {
			if f.Code == finding.RetentionKeepsLess && f.Severity == finding.Warning {
				texts = append(texts, f.Text())
			}
		}
		if got := strings.Join(texts, ""); !strings.Contains(got, c[2]) || c[2] == "" && got != "" {
			t.Errorf("%.80s to %s:\n got %s\nwant %s", c[0], c[1], got, c[2])
		}
	}
}

func TestRulesThatOnlyThinOutSomeTagsGetAWarningWhoseAdviceWorks(t *testing.T) {
	expect(t, "RetentionPolicy", "@", map[string]string{
		retaining("latestPushedK=5 pr-*"):                                  `warning spec.rules[0].tagSelectors ~ [{decoration: excludes, pattern: "pr-*"}]}`,
		retaining("latestPushedK=5 pr-*; always !pr-*"):                    "",
		retaining("latestPushedK=5 pr-*; nDaysSinceLastPush=7 dev-*"):      `warning ~ pattern: "{pr-*,dev-*}"`,
		retaining("latestPushedK=5 !v*"):                                   `warning ~ such as "v1", however new it is; to keep the others, add the rule {template: always, tagSelectors: [{pattern: "v*"}]}`,
		retaining("latestPushedK=5 !v*; always v*"):                        "",
		retaining("latestPushedK=5 pr-* web; always !pr-* api"):            "warning ~ with the same scopeSelectors",
		retaining("latestPushedK=5 pr-*; nDaysSinceLastPush=30"):           "",
		retaining("latestPushedK=5 pr-*; latestPushedK=50 !pr-*"):          "",
		retaining("latestPushedK=5 pr-* web; always !pr-* web; always v*"): "",
	})
}
