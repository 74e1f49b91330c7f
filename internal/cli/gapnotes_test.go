package cli_test

import "testing"

func TestAGapNoteNamesANamespaceThatIsSetInASecret(t *testing.T) {
	webChart().with(appsIn("prod", "")).with(tree{
		"web/values.yaml":        "agents: a\n",
		"web/templates/all.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: {{ .Values.agents }}}\n",
		"apps/kustomization.yaml": "namespace: default\nresources: [release.yaml, 'https://example.com/all.yaml']\n" +
			"generatorOptions: {disableNameSuffixHash: true}\nsecretGenerator: [{name: settings, literals: ['values.yaml=agents: build-agents']}]\n",
		"apps/release.yaml": webRelease("valuesFrom: [{kind: Secret, name: settings}]"),
	}).expect(t, "validate .", 2, "assumed to come from .*Namespace build-agents", "!masked")
}
