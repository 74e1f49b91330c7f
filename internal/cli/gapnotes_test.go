package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The chart deploys to a namespace whose name comes from a Secret, and which the unread remote resource may create.
// The note on that assumption is useless without the name.
func TestANoteDoesNotMaskANamespaceThatIsSetInASecret(t *testing.T) {
	files := webChart().with(fluxApplyingApps("prod")).with(repoFiles{
		"web/values.yaml": "agents: a\n",
		"web/templates/all.yaml": `apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: {{ .Values.agents }}}
`,
		"apps/kustomization.yaml": `namespace: default
resources: [release.yaml, 'https://example.com/all.yaml']
generatorOptions: {disableNameSuffixHash: true}
secretGenerator: [{name: settings, literals: ['values.yaml=agents: build-agents']}]
`,
		"apps/release.yaml": webHelmRelease("valuesFrom: [{kind: Secret, name: settings}]"),
	})

	// The remote resource is not checked, hence the exit code.
	files.expectRun(t, "validate .", cli.ExitFailure,
		matches("assumed to come from .*Namespace build-agents"),
		doesNotMatch("masked"),
	)
}
