package rules_test

import "testing"

func TestBracesThatMeanSomethingElse(t *testing.T) {
	cases := map[string]string{
		"[0-9a-f]{40}": "error ~ repeat count", "sha-?{7,}": "error ~ repeat count", "v[0-9]{1,3}": "warning ~ repeat count",
		"v{1..9}.*": "error ~ literally", "{a..f}*": "error ~ literally",
		"v*{,-alpine}": "error ~ empty alternative", "v*{-a,}": "error ~ empty alternative", "{latest,v*{-a,,-b}}": "error ~ empty alternative",
		"latest{,-alpine}": "", "v*{,-a}-x": "", "v{1,2}.*": "", "{v*,v*-alpine}": "",
	}
	expect(t, "RetentionPolicy", `{projectRef: {name: apps}, rules: [{template: always, tagSelectors: [{pattern: '@'}]}]}`, cases)
	expect(t, "ImmutableTagRule", `{projectRef: {name: apps}, tagSelectors: [{pattern: '@'}]}`, cases)
	expect(t, "ReplicationPolicy", `{destinationRegistryRef: {name: mirror}, filters: [{type: tag, value: '@'}]}`, cases)
}

func TestARuleByPullBesideOthers(t *testing.T) {
	const warned = "warning spec.rules: only a rule by pull retains images such as "
	expect(t, "RetentionPolicy", `{projectRef: {name: apps}, rules: [{template: latestPulledN, params: {latestPulledN: 30}}, @]}`, map[string]string{
		`{template: always, tagSelectors: [{pattern: 'v*'}]}`:                warned + `"app:latest"`,
		`{template: always, tagSelectors: [{pattern: '{v*,latest}'}]}`:       warned + `"app:build-1"`,
		`{template: always, scopeSelectors: {repository: [{pattern: web}]}}`: warned + `"app:latest"`,
		`{template: always, disabled: true}`:                                 "warning spec.rules: every rule retains by pull",
		`{template: nDaysSinceLastPush, params: {nDaysSinceLastPush: 7}}`:    "",
		`{template: latestActiveK, params: {latestActiveK: 7}}`:              "",
	})
}
