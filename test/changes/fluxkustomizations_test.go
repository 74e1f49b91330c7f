package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Flux gives an object no default namespace.
func TestFluxRefusesAnObjectWithoutANamespace(t *testing.T) {
	withoutNamespaces := Files{
		"apps/a.yaml": Object{Kind: "ConfigMap", Name: "a"}.YAML() + Object{Kind: "ServiceAccount", Name: "b"}.YAML(),
	}

	RunCases(t, []Case{
		{
			Name:         "reports two objects in one error",
			Files:        addApps("", withoutNamespaces),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "the same holds for ServiceAccount b",
		},
		{
			Name: "refuses a resource of Flux",
			Files: addManifest(Object{
				APIVersion: "source.toolkit.fluxcd.io/v1",
				Kind:       "HelmRepository",
				Name:       "a",
				Body:       "spec: {url: 'https://charts.example.com'}",
			}.YAML()),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "no default",
		},
		{
			Name:  "accepts a kind of unknown scope",
			Files: addManifest(Object{APIVersion: "example.com/v1", Kind: "Widget", Name: "a"}.YAML()),
		},
		{
			Name:         "only warns if the Kustomization is suspended",
			Files:        addApps("suspend: true", withoutNamespaces),
			WantFindings: []string{"warning FieldInvalid"},
			WantOutput:   "resumed",
		},
		{
			Name: "only warns if nothing applies the Kustomization",
			Files: Files{
				"clusters/prod/sync.yaml": FluxBootstrap("prod"),
				"old/ks.yaml":             Added(pruningKustomization("apps", "./apps")),
			}.With(withoutNamespaces),
			WantFindings: []string{"warning FieldInvalid"},
			WantOutput:   "applied unchanged",
		},
	})
}

// SOPS leaves keys readable, and Flux applies ciphertext unless the Kustomization decrypts it.
func TestObjectsEncryptedWithSOPSAreChecked(t *testing.T) {
	const sops = "stringData: {a: 'ENC[AES256_GCM,data:YQ==,type:str]'}\nsops: {mac: a}"

	RunCases(t, []Case{
		{
			Name:         "warns of a ConfigMap that nothing decrypts",
			Files:        addApps("", settingsFile("data: {a: 'ENC[AES256_GCM,data:YQ==,type:str]'}\nsops: {mac: a}")),
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   "decrypt",
		},
		{
			Name: "refuses an invalid key of an encrypted Secret",
			Files: addApps(
				"decryption: {provider: sops}",
				Files{
					"apps/a.yaml": Object{
						Kind:      "Secret",
						Name:      "a",
						Namespace: "default",
						Body:      strings.Replace(sops, "{a:", "{a b:", 1),
					}.YAML(),
				},
			),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "a b",
		},
		{
			Name: "accepts a Secret that opts out of decryption",
			Files: addManifest(Object{
				Kind:        "Secret",
				Name:        "a",
				Namespace:   "default",
				Annotations: "kustomize.toolkit.fluxcd.io/decrypt: disabled",
				Body:        sops,
			}.YAML()),
		},
	})
}

// An undefined variable fails the build under strict substitution, which is the default from Flux 2.9.
func TestPostBuildVariablesAreCheckedForTheInstalledFlux(t *testing.T) {
	undefinedVariable := addApps("postBuild: {substitute: {A: a}}", settingsFile("data: {a: '${B}'}"))
	withEmptySecret := addApps(
		"postBuild: {substitute: {A: a}, substituteFrom: [{kind: Secret, name: vars}]}",
		settingsFile("data: {a: '${B}'}").With(Files{
			"clusters/prod/vars.yaml": Object{Kind: "Secret", Name: "vars", Namespace: "flux-system"}.YAML(),
		}),
	)

	RunCases(t, []Case{
		{
			Name:         "warns of an undefined variable under an unknown Flux",
			Files:        undefinedVariable,
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   "fluxVersion",
		},
		{
			Name:         "refuses an undefined variable under Flux 2.9",
			Files:        underFlux("2.9.x", undefinedVariable),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   `"B"`,
		},
		{
			Name:         "warns of an undefined variable under Flux 2.8",
			Files:        underFlux("2.8.x", undefinedVariable),
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   "with nothing",
		},
		{
			Name:         "refuses an undefined variable with the strict gate on",
			Files:        underFlux("2.x", undefinedVariable, "StrictPostBuildSubstitutions=true"),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
		},
		{
			Name:         "warns of an undefined variable with the strict gate off",
			Files:        underFlux("2.9.x", undefinedVariable, "StrictPostBuildSubstitutions=false"),
			WantFindings: []string{"warning ManifestInvalid"},
		},
		{
			Name:         "only warns if an empty Secret may be filled later",
			Files:        underFlux("2.9.x", withEmptySecret),
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   "more variables",
		},
		{
			Name:         "refuses a variable whose name starts with a digit",
			Files:        addApps("postBuild: {substitute: {1st: a}}", settingsFile("")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "1st",
		},
		{
			Name:  "accepts a Secret of variables that is made by hand",
			Files: addApps("postBuild: {substituteFrom: [{kind: Secret, name: vars}]}", settingsFile("")),
		},
		{
			Name: "warns of a variable that turns a label into a number",
			Files: addApps(
				"postBuild: {substitute: {V: '1'}}",
				Files{"apps/a.yaml": Object{Kind: "Namespace", Name: "a", Metadata: "labels: {v: '${V}'}"}.YAML()},
			),
			WantFindings: []string{"warning FieldInvalid"},
			WantOutput:   "labels",
		},
	})
}

// Flux compiles the CEL expressions of a Kustomization, and requires readyExpr to have the type bool.
func TestFluxRefusesAnInvalidExpression(t *testing.T) {
	withReadyExpr := func(text string) Files {
		return addKustomizationWith("dependsOn: [{name: flux-system, readyExpr: '" + text + "'}]")
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a result that is not known to be a boolean",
			Files:        withReadyExpr("dep.status.ready"),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "not bool",
		},
		{
			Name:         "refuses an undeclared variable",
			Files:        withReadyExpr("status.ready == true"),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "undeclared",
		},
		{
			Name:  "accepts a comparison with optional fields",
			Files: withReadyExpr("dep.metadata.?labels.a.orValue(1) == self.metadata.generation"),
		},
		{
			Name: "refuses a syntax error in a health check",
			Files: addKustomizationWith(
				"healthCheckExprs: [{apiVersion: v1, kind: Secret, current: 'data.a =='}]",
			),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "current",
		},
	})
}

// Each release of Flux serves its own API versions and fields.
func TestFluxResourcesMustFitTheInstalledAPI(t *testing.T) {
	const httpsURL = "url: 'https://charts.example.com'"
	addHelmRepository := func(version, spec string) Files {
		return addManifest(Object{
			APIVersion: "source.toolkit.fluxcd.io/" + version,
			Kind:       "HelmRepository",
			Name:       "charts",
			Namespace:  "default",
			Body:       "spec: {interval: 1m, " + spec + "}",
		}.YAML())
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a removed API version",
			Files:        underFlux("2.8.x", addHelmRepository("v1beta2", httpsURL)),
			WantExitCode: 1,
			WantFindings: []string{"error APINotServed"},
			WantOutput:   "use source.toolkit.fluxcd.io/v1",
		},
		{
			Name:  "accepts an old API version that is still served",
			Files: underFlux("2.7.x", addHelmRepository("v1beta2", httpsURL)),
		},
		{
			Name:         "refuses an API version that is not served yet",
			Files:        underFlux("2.2.x", addHelmRepository("v1", httpsURL)),
			WantExitCode: 1,
			WantFindings: []string{"error APINotServed"},
			WantOutput:   "needs Flux 2.3",
		},
		{
			Name:         "refuses the type oci with an HTTPS URL",
			Files:        addHelmRepository("v1", httpsURL+", type: oci"),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "oci://",
		},
		{
			Name:         "refuses an unknown field under a known Flux",
			Files:        underFlux("2.9.x", addKustomizationWith("colour: red")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldUnknown"},
			WantOutput:   "colour",
		},
		{
			Name:         "only warns of an unknown field if Flux may be newer",
			Files:        underFlux("2.x", addKustomizationWith("colour: red")),
			WantFindings: []string{"warning FieldUnknown"},
			WantOutput:   "newer",
		},
	})
}

// Flux reads all YAML below the path, from an artifact that leaves out archives by default.
func TestAKustomizationMustBuildFromTheFilesThatFluxSees(t *testing.T) {
	readsArchive := Files{
		"apps/kustomization.yaml": "configMapGenerator: [{name: a, namespace: default, files: [a.zip]}]",
		"apps/a.zip":              "a",
	}

	RunCases(t, []Case{
		{
			Name: "refuses a chart below the path",
			Files: addApps(
				"",
				settingsFile("").With(Files{"apps/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n"}),
			),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   "a chart fails",
		},
		{
			Name:         "refuses a generator that reads an archive",
			Files:        addApps("", readsArchive),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   "a.zip",
		},
		{
			Name:  "accepts the archive if a .sourceignore replaces the defaults",
			Files: addApps("", readsArchive.With(Files{"docs/.sourceignore": "*.md"})),
		},
	})
}

// underFlux adds a FluxInstance that installs a version of Flux with some feature gates.
func underFlux(version string, files Files, gates ...string) Files {
	patch := "{patch: '--feature-gates=" + strings.Join(gates, ",") + "'}"

	return files.With(Files{
		"clusters/prod/flux.yaml": Object{
			APIVersion: "fluxcd.controlplane.io/v1",
			Kind:       "FluxInstance",
			Name:       "flux",
			Namespace:  "flux-system",
			Body:       "spec: {distribution: {version: '" + version + "'}, kustomize: {patches: [" + patch + "]}}",
		}.YAML(),
	})
}

// addApps returns a change that adds the files, and a Kustomization of the folder apps with further fields.
func addApps(spec string, files Files) Files {
	return allAdded(files).With(Files{
		"clusters/prod/sync.yaml": FluxBootstrap("prod"),
		"clusters/prod/apps.yaml": Added(Kustomization{
			Name: "apps",
			Path: "./apps",
			Spec: "prune: true, " + spec,
		}.YAML()),
	})
}

// addManifest is addApps for a case that one manifest decides.
func addManifest(text string) Files { return addApps("", Files{"apps/a.yaml": text}) }

// addKustomizationWith is addApps for a case that the Kustomization's spec decides.
func addKustomizationWith(spec string) Files { return addApps(spec, settingsFile("")) }

// settingsFile returns a file in apps with one ConfigMap.
func settingsFile(body string) Files {
	return Files{"apps/a.yaml": Object{Kind: "ConfigMap", Name: "settings", Namespace: "default", Body: body}.YAML()}
}
