package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The change does not reach the cluster of the broken release, whose render would count as an existing finding.
func TestUnchangedReleasesAreNotRendered(t *testing.T) {
	brokenRelease := FluxRelease{
		Template: `{{ if .Values.broken }}{{ fail "rendered" }}{{ end }}`,
		Spec:     "values: {broken: true}",
	}.Files()

	Case{
		Files: brokenRelease.With(Files{
			"clusters/test/sync.yaml": FluxBootstrap("test") + pruningKustomization("apps", "./test"),
			"test/other.yaml": HelmRelease{
				Name: "other",
				Spec: "values: {" + Added("broken: false") + "}",
			}.YAML(),
		}),
		Flags:       []string{"-o", "json"},
		WantOutput:  `"unchanged": 1`,
		WantNoMatch: `"existing"`,
	}.Check(t)
}

// YAML reads 1.1 and 1.10 as the same number, which is the very mistake to report.
func TestAnEditThatChangesNoParsedValueIsStillChecked(t *testing.T) {
	Case{
		Files: FluxRelease{
			Template: ConfigMap{Data: "tag: 'v{{ .Values.tag }}'"}.YAML(),
			Spec:     "values: {tag: " + Changed("1.1", "1.10") + "}",
		}.Files(),
		WantFindings: []string{"warning ValueMisread"},
	}.Check(t)
}

// The change breaks the overlay b with a patch that has no target. The overlay a has an unknown field.
func TestARootThatStopsBuildingRepeatsNoOldWarning(t *testing.T) {
	withCertificateField := func(field string) Files {
		return Files{
			"clusters/prod/kustomization.yaml":   "resources: [sync.yaml, a, b]\n",
			"clusters/prod/sync.yaml":            FluxBootstrap("prod"),
			"clusters/prod/a/kustomization.yaml": "resources: [all.yaml]\n",
			"clusters/prod/a/all.yaml": Object{
				APIVersion: "cert-manager.io/v1",
				Kind:       "Certificate",
				Name:       "a",
				Namespace:  "web",
				Body:       "spec: {secretName: a, issuerRef: {name: a}" + field + "}",
			}.YAML(),
			"clusters/prod/b/kustomization.yaml": "resources: [all.yaml]\n" + Added("patches: [{path: patch.yaml}]\n"),
			"clusters/prod/b/all.yaml":           EmptyConfigMap("b"),
			"clusters/prod/b/patch.yaml":         Added(EmptyConfigMap("gone")),
		}
	}

	RunCases(t, []Case{
		{
			Name:         "hides an unknown field that the base has",
			Files:        withCertificateField(", novelty: 1"),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantNoMatch:  "novelty",
		},
		{
			Name:         "reports an unknown field that the change adds",
			Files:        withCertificateField(Added(", novelty: 1")),
			WantExitCode: 1,
			WantFindings: []string{"warning FieldUnknown", "error ManifestInvalid"},
			WantOutput:   "novelty",
		},
	})
}
