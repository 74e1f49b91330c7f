package rules_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

func TestAnImmutableRuleThatProtectsLessGetsAWarning(t *testing.T) {
	type patterns struct{ tags, repositories string }
	tests := []struct {
		name        string
		before      patterns
		after       patterns
		wantExample string // An image that loses its protection, or empty for no warning.
	}{
		{
			name:        "narrower tag pattern",
			before:      patterns{tags: "v*", repositories: "**"},
			after:       patterns{tags: "v9*", repositories: "**"},
			wantExample: `"app:v1"`,
		},
		{
			name:        "from all tags to versions",
			before:      patterns{tags: "**", repositories: "**"},
			after:       patterns{tags: "v*", repositories: "**"},
			wantExample: `"app:latest"`,
		},
		{
			name:        "narrower repository pattern",
			before:      patterns{tags: "v*", repositories: "**"},
			after:       patterns{tags: "v*", repositories: "team/**"},
			wantExample: `"app:v1"`,
		},
		{
			name:   "no change",
			before: patterns{tags: "v*", repositories: "**"},
			after:  patterns{tags: "v*", repositories: "**"},
		},
		{
			name:   "wider tag pattern",
			before: patterns{tags: "v9*", repositories: "**"},
			after:  patterns{tags: "v*", repositories: "**"},
		},
		{
			name:   "further tag and all repositories",
			before: patterns{tags: "v*", repositories: "web"},
			after:  patterns{tags: "{v*,latest}", repositories: "**"},
		},
		{
			name:   "all tags and nested repositories",
			before: patterns{tags: "v*", repositories: "team/*"},
			after:  patterns{tags: "**", repositories: "team/**"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			before := immutableRule(t, tt.before.tags, tt.before.repositories)
			after := immutableRule(t, tt.after.tags, tt.after.repositories)

			findings := rules.Changes(before, after)

			if tt.wantExample == "" {
				if len(findings) > 0 {
					t.Errorf("findings = %+v, want none", findings)
				}
				return
			}
			got := onlyFinding(t, findings)
			if got.Severity != finding.Warning {
				t.Errorf("severity = %s, want a warning", got.Severity)
			}
			if !strings.Contains(got.Text(), tt.wantExample) {
				t.Errorf("text = %q, want it to name %s", got.Text(), tt.wantExample)
			}
		})
	}
}

func TestAChangeOfSeveralSelectorsGetsAWarningIfAnyHarborProtectsLess(t *testing.T) {
	const (
		versions      = "{pattern: 'v*'}"
		releases      = "{pattern: 'release-*'}"
		noCandidates  = "{pattern: 'v*-rc', decoration: excludes}"
		joinedPattern = "{pattern: '{v*,release-*}'}"
	)
	tests := []struct {
		name        string
		before      []string
		after       []string
		wantExample string // An image that loses its protection, or empty for no warning.
	}{
		{
			name:        "a removed second match, which a patched Harbor reads",
			before:      []string{versions, releases},
			after:       []string{versions},
			wantExample: `"app:release-1"`,
		},
		{
			name:        "an added exclusion, which a patched Harbor reads",
			before:      []string{versions},
			after:       []string{versions, noCandidates},
			wantExample: `"app:v1-rc"`,
		},
		{
			name:        "another order, which matters to an older Harbor",
			before:      []string{versions, releases},
			after:       []string{releases, versions},
			wantExample: `"app:v1"`,
		},
		{name: "an added match", before: []string{versions}, after: []string{versions, releases}},
		{name: "the advised pattern", before: []string{versions, releases}, after: []string{joinedPattern}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			const spec = "{projectRef: {name: shop}, tagSelectors: [%s]}"
			before := resource(t, "ImmutableTagRule", fmt.Sprintf(spec, strings.Join(tt.before, ", ")))
			after := resource(t, "ImmutableTagRule", fmt.Sprintf(spec, strings.Join(tt.after, ", ")))

			findings := rules.Changes(before, after)

			if tt.wantExample == "" {
				if len(findings) > 0 {
					t.Errorf("findings = %+v, want none", findings)
				}
				return
			}
			if got := onlyFinding(t, findings).Text(); !strings.Contains(got, tt.wantExample) {
				t.Errorf("text = %q, want it to name %s", got, tt.wantExample)
			}
		})
	}
}

// immutableRule returns an ImmutableTagRule with one pattern for tags and one for repositories.
func immutableRule(t *testing.T, tags, repositories string) *unstructured.Unstructured {
	t.Helper()

	return resource(t, "ImmutableTagRule", fmt.Sprintf(`
  projectRef: {name: shop}
  tagSelectors: [{pattern: %q}]
  scopeSelectors: {repository: [{pattern: %q}]}
`, tags, repositories))
}
