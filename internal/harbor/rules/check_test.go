package rules_test

import (
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

var sharedReviewer = sync.OnceValues(rules.NewReviewer)

func review(t *testing.T, next, stored *unstructured.Unstructured) finding.Verdict {
	t.Helper()
	reviewer, err := sharedReviewer()
	if err != nil {
		t.Fatal(err)
	}
	verdict, err := reviewer.Verdict(t.Context(), next, stored)
	if err != nil {
		t.Fatal(err)
	}
	return verdict
}

// expect fills each key of cases into a spec. Its value is empty for no finding, or the start of the only finding and, after
// " ~ ", a further part of it.
func expect(t *testing.T, kind, spec string, cases map[string]string) {
	t.Helper()
	for part, want := range cases {
		var lines []string
		for _, f := range review(t, resource(t, kind, strings.Replace(spec, "@", part, 1)), nil).Faults {
			lines = append(lines, fmt.Sprintf("%s %s: %s", f.Severity, f.Field, f.Text()))
		}
		got := strings.Join(lines, "\n")
		start, further, _ := strings.Cut(want, " ~ ")
		if len(lines) != min(len(want), 1) || !strings.HasPrefix(got, start) || !strings.Contains(got, further) {
			t.Errorf("%s %s:\n got %s\nwant %s", kind, part, got, want)
		}
	}
}

func TestTagPatterns(t *testing.T) {
	cases := map[string]string{
		"**": "", "v*": "", "{v*,latest}": "", "v1.*": "", "v*.*.*": "", "*-rc.*": "", `v1\.?`: "", "[^a-f]*": "", "V{1,2{,.*}}": "",
		"{a,b}-{c,d}": "", `[0-9\-]*`: "", "_x": "", "app{-a,.b}": "",
		"v*,latest":      `error ~ write "{v*,latest}"`,
		"{a,b},c":        `error ~ write "{{a,b},c}"`,
		"{ v*, latest }": `error ~ write "{v*,latest}"`,
		"v* latest":      `error ~ write "{v*,latest}"`,
		"v*|latest":      `error ~ write "{v*,latest}"`,
		"[v*, latest]":   `error ~ write "{v*,latest}"`,
		"[prod,latest]":  `error ~ write "{prod,latest}"`,
		"latest ":        `error ~ write "latest"`,
		"^(v.*|main)$":   `error ~ write "{v*,main}"`,
		`v\d+`:           `error ~ write "v[0-9]*"`,
		"v*.*.*$":        `error ~ write "v*.*.*"`,
		"^release-*.*":   `error ~ write "release-*.*"`,
		`^v\d*.*`:        `error ~ write "v[0-9]*"`,
		".*":             `error ~ write "**"`,
		"[!a]*":          `error ~ write "[^a]*"`,
		"!dev":           "error ~ decoration: excludes",
		"{v*,latest":     "error ~ not closed",
		"v[0-9":          "error ~ not closed",
		"[a-z-]*":        "error ~ malformed",
		"web:v1":         `error ~ no tag contains ":"`,
		"release/*":      `error ~ no tag contains "/"`,
		"v1–*":           `error ~ no tag contains "–"`,
		"release-.*":     `warning ~ write "release-*"`,
	}
	expect(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: always, tagSelectors: [{pattern: '@'}]}]}", cases)
	expect(t, "ImmutableTagRule", "{projectRef: {name: apps}, tagSelectors: [{pattern: '@'}]}", cases)
	expect(t, "ReplicationPolicy", "{sourceRegistryRef: {name: hub}, filters: [{type: tag, value: '@'}]}", cases)
}

func TestRepositoryPatterns(t *testing.T) {
	cases := map[string]string{
		"**": "", "team/**": "", "**/{api,web}": "", "{a/**,b/**}": "", "apps": "",
		"api,web":    `error ~ write "{api,web}"`,
		"Web":        `error ~ write "web"`,
		"team/":      `error ~ write "team/**"`,
		"/web":       `error ~ write "web"`,
		"team**":     "warning ~ does not match a slash",
		"{**/api,b}": "warning ~ does not match a slash",
		"apps/**":    `warning ~ remove "apps/"`,
	}
	const scope = "scopeSelectors: {repository: [{pattern: '@'}]}"
	expect(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: always, "+scope+"}]}", cases)
	expect(t, "ImmutableTagRule", "{projectRef: {name: apps}, "+scope+"}", cases)
}

func TestRetentionParameters(t *testing.T) {
	const count, days = "latestPushedK, params: {latestPushedK: ", "nDaysSinceLastPush, params: {nDaysSinceLastPush: "
	expect(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: @}]}", map[string]string{
		"always": "", count + "50}": "", count + "{value: 50}}": "", count + "999999}": "", days + "106751}": "",
		count + "'50'}":                 "error spec.rules[0].params.latestPushedK ~ 10 artifacts; write 50,",
		count + "{value: '50'}}":        "error ~ write 50,",
		count + "'50'}, disabled: true": "warning ~ write 50,",
		count + "true}":                 "error ~ not a number",
		count + "-1}":                   "error ~ negative",
		count + "0}":                    "warning ~ retains nothing",
		days + "365d}":                  "error ~ 30 days; write 365,",
		days + "2 weeks}":               "error ~ write 14,",
		days + "720h}":                  "error ~ a whole number of days",
		days + "0.5}":                   "error ~ down to 0",
		days + "106752}":                "error ~ overflow",
		"lastXDays":                     "error spec.rules[0].params: ~ {lastXDays: 10}",
		"lastXDays, params: {days: 5}":  `error spec.rules[0].params: ~ the key "lastXDays"`,
		"always, params: {days: 5}":     "error ~ takes no parameter",
	})
}

func TestSelectors(t *testing.T) {
	const (
		two             = "tagSelectors: [{pattern: '{v*,main}'}, {pattern: latest}]"
		mixed           = "tagSelectors: [{pattern: 'v*'}, {pattern: '*-rc', decoration: excludes}]"
		twoRepositories = "scopeSelectors: {repository: [{pattern: a}, {pattern: b}]}"
		untagged        = `tagSelectors: [{extras: '{"untagged":true}'}]`
	)
	expect(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: always, @}]}", map[string]string{
		two:             `error spec.rules[0].tagSelectors: ~ "{v*,main,latest}"`,
		mixed:           `warning ~ matches "v*" and does not match "*-rc"`,
		twoRepositories: `error spec.rules[0].scopeSelectors.repository: ~ "{a,b}"`,
		untagged:        "",

		"tagSelectors: [{pattern: a}, {pattern: a, decoration: excludes}]": "error ~ retains nothing",
		"tagSelectors: [{decoration: excludes}]":                           "error ~ excludes every tag",
		"tagSelectors: [{decoration: excludes, pattern: '**'}]":            "warning ~ excludes every tag",
		`tagSelectors: [{extras: '{"untaged":true}'}]`:                     "error spec.rules[0].tagSelectors[0].extras",
		`tagSelectors: [{extras: 'untagged: true'}]`:                       "error spec.rules[0].tagSelectors[0].extras",
	})
	expect(t, "ImmutableTagRule", "{projectRef: {name: apps}, @}", map[string]string{
		two:             `error spec.tagSelectors[1]: ~ "{v*,main,latest}"`,
		mixed:           "error spec.tagSelectors[1]: ~ cannot both",
		twoRepositories: "error spec.scopeSelectors.repository[1]:",
		untagged:        "warning ~ no effect",
	})
}

func TestReplication(t *testing.T) {
	expect(t, "ReplicationPolicy", "{sourceRegistryRef: {name: hub}, @}", map[string]string{
		"destNamespace: team_a/mirror": "",
		"destNamespace: Team A":        "error spec.destNamespace",
		"destNamespace: team/":         "error spec.destNamespace",
		"trigger: {type: event_based}": "warning ~ never triggers",

		"trigger: {type: manual, settings: {cron: '0 0 3 * * *'}}":                          "warning ~ no effect",
		"filters: [{type: label, value: [a, b]}, {type: name, value: 'Team/**'}]":           "",
		"filters: [{type: tag, value: 'v*'}, {type: tag, value: v1, decoration: excludes}]": "",
		"filters: [{type: label, value: prod}]":                                             `error spec.filters[0].value ~ ["prod"]`,
		"filters: [{type: label, value: [1]}]":                                              "error ~ list of strings",
		"filters: [{type: label, value: [a, b], decoration: excludes}]":                     "warning ~ one filter per label",
		"filters: [{type: tag, value: 1.10}]":                                               "error ~ one string",
		"filters: [{type: resource, value: chart}]":                                         "error ~ image or artifact",
		"filters: [{type: name, value: a/b}, {type: name, value: a/c}]":                     `error spec.filters[1]: ~ "{a/b,a/c}"`,
	})
}

func TestValuesThatHarborRejectsOrIgnores(t *testing.T) {
	expect(t, "Configuration", "{settings: {@}}", map[string]string{
		"token_expiration: {value: '60'}, read_only: {value: false}, oidc_client_id: {value: 123}, storage_per_project: {value: -1}": "",

		"oidc_extra_redirect_parms: {value: {prompt: consent}}":   "",
		"oidc_extra_redirect_parms: {value: prompt=consent}":      "error ~ JSON object",
		"project_creation_restriction: {value: admins}":           "error ~ adminonly, everyone",
		"session_timeout: {value: 0}":                             "error ~ positive",
		"storage_per_project: {value: 10Gi}":                      "error ~ bytes",
		"robot_name_prefix: {value: ''}":                          "error ~ empty",
		"self_registraton: {value: false}":                        `warning ~ did you mean "self_registration"`,
		"auth_mode: {valueFrom: {secretKeyRef: {name: My_Mode}}}": "error spec.settings.auth_mode.valueFrom.secretKeyRef.name",
	})
	expect(t, "Project", "{@}", map[string]string{
		"public: true, metadata: {public: 'true'}":  "",
		"public: true, metadata: {public: 'false'}": "error spec.metadata.public",
		"public: false, metadata: {public: 'true'}": "warning spec.metadata.public",

		"public: true, metadata: {reuse_sys_cve_allowlist: 'true'}, cve_allowlist: {items: [{cve_id: CVE-1}]}": "warning spec.cve_allowlist",
	})
	expect(t, "UserGroupClaim", "{groupName: dev, groupType: @}", map[string]string{"3": "", "1, ldapGroupDN: cn=dev": "", "1": "warning spec.ldapGroupDN"})
	expect(t, "Robot", "{level: system, permissions: [{kind: project, access: [{resource: repository, action: pull}]}], @}", map[string]string{
		"secretRef: {name: a.b, key: A_b}": "",
		"secretRef: {name: Apps_Token}":    "error spec.secretRef.name",
		"secretRef: {name: a, key: a/b}":   "error spec.secretRef.key",
		"pullSecret: Pull":                 "error spec.pullSecret",
		"pullSecret: it-secret":            "error spec.pullSecret ~ holds the token",
	})
}

func TestCertificates(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	server.Close()
	quoted := func(der []byte) string {
		return fmt.Sprintf("%q", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	der := server.Certificate().Raw
	cases := map[string]string{quoted(der): "", quoted(der[:100]): "error ~ PEM", "ca.crt": "error ~ PEM"}
	expect(t, "Registry", "{type: harbor, url: 'https://r.example.com', caCertificate: @}", cases)
	expect(t, "HarborConnection", "{baseURL: 'https://r.example.com', caBundle: @}", cases)
}

func TestTheCorrectSpellingIsTheRemedy(t *testing.T) {
	policy := resource(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: always, tagSelectors: [{pattern: 'a,b'}]}]}")
	if found := review(t, policy, nil).Faults; len(found) != 1 || found[0].Remedy != `write "{a,b}"` {
		t.Errorf("got %+v", found)
	}
}

func TestAStoredRuleStaysUpdatable(t *testing.T) {
	const (
		good     = "{template: always},"
		comma    = "{template: always, tagSelectors: [{pattern: 'a,b'}]},"
		disabled = "{template: always, tagSelectors: [{pattern: 'a,b'}], disabled: true},"
		two      = "{template: always, tagSelectors: [{pattern: v1}, {pattern: v2}]},"
		quoted   = "{template: lastXDays, params: {lastXDays: '5'}},"
	)
	policy := func(list string) *unstructured.Unstructured {
		return resource(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: ["+list+"]}")
	}
	for name, c := range map[string]struct {
		stored, next string
		refused      bool
	}{
		"a rule is inserted before it": {comma, good + comma, false},
		"one of two is removed":        {quoted + comma, comma, false},
		"it is disabled":               {comma, disabled, false},
		"it is enabled":                {disabled, comma, true},
		"only its remedy differs":      {two, strings.Replace(two, "v2", "v3", 1), true},
		"it is copied":                 {comma, comma + comma, true},
		"it gets another wrong value":  {comma, strings.Replace(comma, "a,b", "a,c", 1), true},
	} {
		if v := review(t, policy(c.next), policy(c.stored)); v.Refused() != c.refused || len(v.Faults) == 0 {
			t.Errorf("%s: got %+v", name, v.Faults)
		}
	}
	var typed v1alpha1.RetentionPolicy
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(policy(good+comma).Object, &typed); err != nil {
		t.Fatal(err)
	}
	if got := rules.Misread(&typed); len(got) != 1 || got[0].Field != "spec.rules[1].tagSelectors[0].pattern" {
		t.Errorf("Misread = %+v", got)
	}
	if got := rules.Misread(&v1alpha1.Project{}); got != nil {
		t.Errorf("Misread of a Project = %+v", got)
	}
}

func TestThePurposeOfAFixIsItsLabel(t *testing.T) {
	const rule = "{template: always, tagSelectors: [{pattern: a}, {pattern: b}]}"
	const want = `  To retain what matches any: write one selector with pattern "{a,b}"`

	found := review(t, resource(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: ["+rule+"]}"), nil).Errors()
	if len(found) != 1 || !slices.Contains(found[0].Explanation().Layout(), want) {
		t.Errorf("got %+v", found)
	}
}
