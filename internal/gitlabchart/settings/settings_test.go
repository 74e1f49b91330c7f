package settings

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// chartDefaults are those of the published charts, as far as a rule reads them.
const chartDefaults = `
global:
  time_zone: UTC
  psql: {}
  hosts: {domain: example.com}
  pages: {enabled: false, objectStore: {enabled: true, bucket: gitlab-pages}}
  smtp:
    enabled: false
    address: smtp.mailgun.org
    port: 2525
    user_name: ""
    authentication: plain
    starttls_auto: false
    openssl_verify_mode: peer
  appConfig:
    omniauth: {enabled: false, providers: []}
    incomingEmail: {enabled: false, port: 993, ssl: true}
    serviceDeskEmail: {enabled: false, port: 993, ssl: true}
    object_store: {enabled: false}
    artifacts: {bucket: gitlab-artifacts}
    lfs: {bucket: git-lfs}
    terraformState: {enabled: false, bucket: gitlab-terraform-state}
    duoSessionCapsules: {enabled: false, bucket: gitlab-duo-session-capsules}
    backups: {bucket: gitlab-backups, tmpBucket: tmp}
gitlab:
  webservice: {enabled: true}
  sidekiq: {enabled: true, pods: [{name: all-in-1}]}
registry: {enabled: true}
`

func TestEveryRuleIsCompleteAndHasAnExample(t *testing.T) {
	for _, rule := range rules() {
		t.Run(rule.path, func(t *testing.T) {
			breaksRule := func(m mistake) bool { return len(releaseWith(t, m.wrongValues()).checkRule(rule)) > 0 }
			if !slices.ContainsFunc(mistakes, breaksRule) {
				t.Errorf("rule %q has no case in mistakes_test.go", rule.problem)
			}
			if rule.source == "" {
				t.Errorf("rule %q has no source", rule.problem)
			}
			if rule.remedy == "" {
				t.Errorf("rule %q has no remedy", rule.problem)
			}
			if rule.severity == finding.Error && rule.dependsOnUnset && !rule.preventive {
				t.Errorf("rule %q is an error, want a warning because it depends on an unset value", rule.problem)
			}
			if rule.severity == finding.Error && rule.storedKey == "" {
				t.Errorf("rule %q has no storedKey, so its wording would be stored", rule.problem)
			}
		})
	}
}

func TestCheckReportsNoMissingKeyIfSomeValuesAreUnknown(t *testing.T) {
	const someValuesUnknown = true
	release := releaseWith(t, `
global:
  time_zone: Mars
  smtp: {enabled: true, port: 465}                 # Lacks its address and TLS.
  appConfig: {ldap: {servers: {main: {label: a}}}} # Lacks its host.`)

	got := severitiesAndKeys(release.Check(someValuesUnknown))

	if want := []string{"error time_zone"}; !slices.Equal(got, want) {
		t.Errorf("findings = %q, want %q", got, want)
	}
}

func TestNearestZoneCorrectsANearMiss(t *testing.T) {
	tests := []struct{ zone, want string }{
		{zone: "Europe/Berln", want: "Europe/Berlin"},
		{zone: "Shanghai", want: "Asia/Shanghai"},
		{zone: "Asia/Beijing", want: "Beijing"},
		{zone: "America/New York", want: "America/New_York"},
		{zone: "+08:00"},
	}
	for _, tt := range tests {
		if got := nearestZone(tt.zone); got != tt.want {
			t.Errorf("nearestZone(%q) = %q, want %q", tt.zone, got, tt.want)
		}
	}
}

func TestRulesApplyToGitLabsChartAlsoInsideAWrapper(t *testing.T) {
	gitlab := parseValues(t, chartDefaults)
	// The chart "site" has GitLab's as a dependency with the alias "forge".
	wrapper := map[string]any{"global": gitlab["global"], "forge": map[string]any{"gitlab": gitlab["gitlab"]}}

	tests := []struct {
		name       string
		chart      string
		defaults   map[string]any
		values     string
		wantFields []string
	}{
		{
			name:       "GitLab's chart",
			chart:      "gitlab",
			defaults:   gitlab,
			values:     "global: {time_zone: Mars}",
			wantFields: []string{"values.global.time_zone"},
		},
		{
			name:     "another chart of the same name",
			chart:    "gitlab",
			defaults: parseValues(t, "global: {time_zone: UTC}"),
			values:   "global: {time_zone: Mars}",
		},
		{
			name:       "a global of the wrapper",
			chart:      "site",
			defaults:   wrapper,
			values:     "global: {time_zone: Mars}",
			wantFields: []string{"values.global.time_zone"},
		},
		{
			name:       "values below the alias",
			chart:      "site",
			defaults:   wrapper,
			values:     "{global: {edition: ce}, forge: {global: {time_zone: Mars}, gitlab: {sidekiq: {queues: a}}}}",
			wantFields: []string{"values.forge.global.time_zone", "values.forge.gitlab.sidekiq.queues"},
		},
		{
			name:     "the wrapper's global overrides the mistake",
			chart:    "site",
			defaults: wrapper,
			values:   "{global: {time_zone: UTC}, forge: {global: {time_zone: Mars}}}",
		},
		{
			name:     "the dependency is off",
			chart:    "site",
			defaults: wrapper,
			values:   "{global: {time_zone: Mars}, forge: {enabled: false}}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			if release, found := Find(tt.chart, asUserValues(parseValues(t, tt.values)), tt.defaults); found {
				for _, fault := range release.Check(false) {
					got = append(got, fault.Field)
				}
			}

			if diff := cmp.Diff(tt.wantFields, got); diff != "" {
				t.Errorf("fields with a finding (-want +got):\n%s", diff)
			}
		})
	}
}

func TestCheckOfRandomValuesFromASecretIsRepeatableAndRevealsNothing(t *testing.T) {
	const private = "Zanzibar"
	junk := []any{
		nil, true, false, 0.0, 465.0, "", private, private + "=x",
		[]any{}, []any{private}, []any{[]any{"a=b", private}}, map[string]any{},
	}
	defaults := parseValues(t, chartDefaults)

	for seed := range uint64(300) {
		tree := randomMistakesWithJunk(t, seed, junk)
		release := New(values.Merge(values.ReferenceTree("spec.valuesFrom[0]", "Secret s", true, tree)), defaults)

		first, second := fmt.Sprint(release.Check(false)), fmt.Sprint(release.Check(false))

		if strings.Contains(first, private) {
			t.Fatalf("seed %d: findings = %s, want them without %q; values: %v", seed, first, private, tree)
		}
		if second != first {
			t.Fatalf("seed %d: second findings = %s, want %s again; values: %v", seed, second, first, tree)
		}
	}
}

// randomMistakesWithJunk merges two mistakes, and replaces a leaf, its parent or its grandparent with junk.
func randomMistakesWithJunk(t *testing.T, seed uint64, junk []any) map[string]any {
	t.Helper()

	random := rand.New(rand.NewPCG(seed, 0))
	first, second := mistakes[random.IntN(len(mistakes))], mistakes[random.IntN(len(mistakes))]
	tree := values.MergePatch(parseValues(t, first.wrongValues()), parseValues(t, second.wrongValues()))

	leaves := asUserValues(tree).Leaves()
	path := leaves[random.IntN(len(leaves))].Path
	depth := max(1, len(path)-random.IntN(3))
	parent, key := mapOf(values.At(tree, path[:depth-1]...)), path[depth-1]
	parent[key] = junk[random.IntN(len(junk))]

	return tree
}

// parseValues parses chart values from YAML.
func parseValues(t *testing.T, text string) map[string]any {
	t.Helper()
	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return tree
}

// asUserValues returns the tree as the user's inline values, in the field "values".
func asUserValues(tree map[string]any) values.Effective {
	return values.Merge(values.Tree(values.FreeForm, "values", tree))
}

// releaseWith returns a release with the user's values over chartDefaults.
func releaseWith(t *testing.T, userValues string) Release {
	t.Helper()

	return New(asUserValues(parseValues(t, userValues)), parseValues(t, chartDefaults))
}

// severitiesAndKeys returns the severity of each finding with the last key of its field, such as "error time_zone".
func severitiesAndKeys(faults []finding.Fault) []string {
	var lines []string
	for _, fault := range faults {
		lastKey := fault.Field[strings.LastIndex(fault.Field, ".")+1:]
		lines = append(lines, fault.Severity.String()+" "+lastKey)
	}

	return lines
}
