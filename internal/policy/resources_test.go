package policy

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

func TestAPolicyCoversAHelmReleaseOnlyIfARuleNamesItsGroupOrResource(t *testing.T) {
	const fluxGroup = "helm.toolkit.fluxcd.io"
	helmRelease := Target{
		Resource: schema.GroupVersionResource{Group: fluxGroup, Version: "v2beta2", Resource: "helmreleases"},
	}
	compiler := NewCompiler()

	tests := []struct {
		name         string
		include      []v1alpha1.ResourceRule
		exclude      []v1alpha1.ResourceRule
		matchPolicy  string
		wantCovered  bool
		wantSkipped  bool // The rules seem to select the HelmRelease, but do not.
		wantWarnings int
		wantErrors   int
	}{
		{
			name:        "wildcards alone skip it",
			include:     resourceRules("*", "*", "*"),
			wantSkipped: true,
		},
		{
			name:    "an explicit exclusion is not a skip",
			include: resourceRules("*", "*", "*"),
			exclude: resourceRules("*", "*", "helmreleases"),
		},
		{
			name:    "another resource does not cover it",
			include: resourceRules("*", "*", "applications"),
		},
		{
			name:        "its resource covers it",
			include:     resourceRules("*", "*", "helmreleases", "CREATE", "UPDATE"),
			wantCovered: true,
		},
		{
			name:        "its group covers it",
			include:     resourceRules(fluxGroup, "*", "*", "*"),
			wantCovered: true,
		},
		{
			name:        "another version covers it by default",
			include:     resourceRules("*", "v2", "helmreleases"),
			wantCovered: true,
		},
		{
			name:        "another version does not cover it with an exact match",
			include:     resourceRules("*", "v2", "helmreleases"),
			matchPolicy: "Exact",
		},
		{
			name:    "wildcards alone exclude it",
			include: resourceRules("*", "*", "helmreleases"),
			exclude: resourceRules("*", "*", "*"),
		},
		{
			name:         "excluding only UPDATE leaves it covered, with a warning",
			include:      resourceRules("*", "*", "helmreleases"),
			exclude:      resourceRules("*", "*", "*", "UPDATE"),
			wantCovered:  true,
			wantWarnings: 1,
		},
		{
			name:         "including only CREATE covers it, with a warning",
			include:      resourceRules("*", "*", "helmreleases", "CREATE"),
			wantCovered:  true,
			wantWarnings: 1,
		},
		{
			name:       "a rule for DELETE is an error",
			include:    resourceRules("*", "*", "gitlabcores", "DELETE"),
			wantErrors: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			releasePolicy := written("true")
			releasePolicy.Spec.MatchConstraints = v1alpha1.MatchConstraints{
				ResourceRules:        tt.include,
				ExcludeResourceRules: tt.exclude,
				MatchPolicy:          tt.matchPolicy,
			}

			compiled, err := compiler.Compile(releasePolicy)
			if err != nil {
				t.Fatalf("Compile() error = %v", err)
			}

			if got := compiled.match.selects(helmRelease); got != tt.wantCovered {
				t.Errorf("selects() = %t, want %t", got, tt.wantCovered)
			}
			if got := compiled.Skips(helmRelease); got != tt.wantSkipped {
				t.Errorf("Skips() = %t, want %t", got, tt.wantSkipped)
			}
			if len(compiled.warnings) != tt.wantWarnings {
				t.Errorf("warnings = %v, want %d", compiled.warnings, tt.wantWarnings)
			}
			if len(compiled.faults) != tt.wantErrors {
				t.Errorf("errors = %v, want %d", compiled.faults, tt.wantErrors)
			}
		})
	}
}

// resourceRules returns a list with one rule.
func resourceRules(group, version, resource string, operations ...string) []v1alpha1.ResourceRule {
	return []v1alpha1.ResourceRule{{
		APIGroups:   []string{group},
		APIVersions: []string{version},
		Resources:   []string{resource},
		Operations:  operations,
	}}
}
