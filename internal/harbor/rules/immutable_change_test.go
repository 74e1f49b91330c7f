package rules_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

func TestAnImmutableRuleThatProtectsLessGetsAWarning(t *testing.T) {
	const spec = `{"projectRef":{"name":"shop"},"tagSelectors":[{"pattern":%q}],"scopeSelectors":{"repository":[{"pattern":%q}]}}`
	for _, c := range []struct{ tags, repositories, nextTags, nextRepositories, want string }{
		{"v*", "**", "v9*", "**", `"app:v1"`},
		{"**", "**", "v*", "**", `"app:latest"`},
		{"v*", "**", "v*", "team/**", `"app:v1"`},
		{"v*", "**", "v*", "**", ""},
		{"v9*", "**", "v*", "**", ""},
		{"v*", "web", "{v*,latest}", "**", ""},
		{"v*", "team/*", "**", "team/**", ""},
	} {
		var texts []string
		for _, f := range rules.Changes(
			resource(t, "ImmutableTagRule", fmt.Sprintf(spec, c.tags, c.repositories)),
			resource(t, "ImmutableTagRule", fmt.Sprintf(spec, c.nextTags, c.nextRepositories)),
		) {
			texts = append(texts, f.Text())
		}
		if got := strings.Join(texts, ""); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
