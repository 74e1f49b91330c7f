package policy

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

// resourceRules reads "GROUP VERSION RESOURCE OPERATION...".
func resourceRules(text string) []v1alpha1.ResourceRule {
	if f := strings.Fields(text); len(f) > 0 {
		return []v1alpha1.ResourceRule{{APIGroups: f[:1], APIVersions: f[1:2], Resources: f[2:3], Operations: f[3:]}}
	}
	return nil
}

func TestAHelmReleaseIsCoveredOnlyWhenNamed(t *testing.T) {
	target := Target{Resource: schema.GroupVersionResource{Group: "helm.toolkit.fluxcd.io", Version: "v2beta2", Resource: "helmreleases"}}
	compiler := NewCompiler()
	for _, c := range []struct {
		include, exclude, matchPolicy string
		covered, skipped              bool
		warnings, errors              int
	}{
		{include: "* * *", skipped: true},
		{include: "* * *", exclude: "* * helmreleases"},
		{include: "* * applications"},
		{include: "* * helmreleases CREATE UPDATE", covered: true},
		{include: "helm.toolkit.fluxcd.io * * *", covered: true},
		{include: "* v2 helmreleases", covered: true},
		{include: "* v2 helmreleases", matchPolicy: "Exact"},
		{include: "* * helmreleases", exclude: "* * *"},
		{include: "* * helmreleases", exclude: "* * * UPDATE", covered: true, warnings: 1},
		{include: "* * helmreleases CREATE", covered: true, warnings: 1},
		{include: "* * gitlabcores DELETE", errors: 1},
	} {
		from := written("true")
		from.Spec.MatchConstraints = v1alpha1.MatchConstraints{
			ResourceRules: resourceRules(c.include), ExcludeResourceRules: resourceRules(c.exclude), MatchPolicy: c.matchPolicy,
		}
		p, err := compiler.Compile(from)
		if err != nil {
			t.Fatal(err)
		}
		if p.match.selects(target) != c.covered || p.Skips(target) != c.skipped || len(p.warnings) != c.warnings || len(p.faults) != c.errors {
			t.Errorf("%+v: covered %v, skipped %v, %v, %v", c, p.match.selects(target), p.Skips(target), p.warnings, p.faults)
		}
	}
}
