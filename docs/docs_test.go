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
	const want = "A field has the wrong type, is missing, or breaks a bound, pattern or list of allowed values.\n\nExample of a fix:\n\n" +
		"```diff\n # examples/gitlab.yaml, with:\n-  edition: premium\n+  edition: ee\n```"
	if got := docs.Code("FieldInvalid"); got != want {
		t.Errorf("says %q, want %q", got, want)
	}
	if got := docs.Code("NoSuchCode") + docs.Entry("NoSuchCode"); got != "" {
		t.Errorf("explains an unknown code: %q", got)
	}
}

func TestAnEntryHasItsExampleAndItsPage(t *testing.T) {
	const want = `The chart does not use the key.

    # examples/shop/apps/shop.yaml, with:
    spec:
      values:
        replica: 3

    warning: HelmRelease shop/shop [UnknownValue]
    * spec.values.replica
      unknown key
      Fix: did you mean "replicas"?
      Source: chart shop 1.0.0

Fix:

     # examples/shop/apps/shop.yaml, with:
    -    replica: 3
    +    replicas: 3

If the key is spelt correctly, check its indentation.

If no key is a certain match, the warning lists the keys that the chart reads at that place, the closest first. For smtp.host, that can be known keys: address, domain, port. A long list ends with the number of further keys, which you find in the chart's values.yaml or its documentation.

The keys of list items are checked too, such as secretName in place of secret in global.certificates.customCAs.

A global value is also reported if only disabled subcharts read it. The warning names those subcharts. Use the key that the enabled charts read, or enable the subchart if you meant to install it. A subchart counts as enabled while an unreadable source, such as a Secret in valuesFrom, can set its condition.

A key that resembles no key of the chart gets only a minor warning (docs/command/check.md#minor-warnings). An empty list or map is not reported.

If several charts of one cluster share the same written key, it is not reported while one of those charts may use it.

A key in a map that the templates copy, such as global.psql.user, is reported if a render shows that it reaches no object.

In a chart that wraps GitLab's chart, Helm ignores gitlab.global.gatewayApi.installEnvoy: false and installs Envoy Gateway. The warning names the path that works: global.gatewayApi.installEnvoy, at the top level. A top-level global reaches every dependency, and turning a subchart off deletes its objects, so read the diff of that edit.

Manual: docs/reference/codes/values.md#unknownvalue`
	if got := docs.Entry("UnknownValue"); got != want {
		t.Errorf("says:\n%s\nwant:\n%s", got, want)
	}
	for _, code := range docs.Codes() {
		if entry := docs.Entry(code); strings.Contains(entry, "```") || strings.Contains(entry, "<!--") || strings.Contains(entry, "](") {
			t.Errorf("the entry of %s has Markdown:\n%s", code, entry)
		}
	}
}
