package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The chart renders its claim only with data: true. That value must be set whichever owners have applied the commit.
// The Kustomizations a and b apply the ConfigMaps, in any order unless one depends on the other. Their parent applies
// the HelmRelease. An edit of a watched ConfigMap upgrades the release at once; any other waits for its next reconcile.
func TestAValueThatMovesBetweenOwnersMustNeverBeMissing(t *testing.T) {
	const (
		watchedByFlux      = "labels: {reconcile.fluxcd.io/watch: Enabled}"
		readsBoth          = "valuesFrom: [{kind: ConfigMap, name: one}, {kind: ConfigMap, name: two}]"
		readsTwoOptionally = "valuesFrom: [{kind: ConfigMap, name: one}, {kind: ConfigMap, name: two, optional: true}]"
	)

	type configMap struct{ name, metadata, values string }
	valuesIn := func(c configMap) string {
		return ConfigMap{
			Name:      c.name,
			Namespace: "web",
			Metadata:  c.metadata,
			Data:      "values.yaml: '{" + c.values + "}'",
		}.YAML()
	}

	oneLosesValue := valuesIn(configMap{name: "one", metadata: watchedByFlux, values: Removed("data: true")})
	twoGainsValue := valuesIn(configMap{name: "two", metadata: watchedByFlux, values: Added("data: true")})

	type cluster struct{ specA, specB, manifestsA, manifestsB, releaseSpec string }
	releaseWithValuesFrom := func(c cluster) Files {
		return TwoKustomizations{
			SpecA:      c.specA,
			ManifestsA: c.manifestsA,
			SpecB:      c.specB,
			ManifestsB: c.manifestsB,
		}.Files().With(WebChart(EmptyConfigMap("web") + renderedIf(".Values.data", dataClaim))).With(Files{
			"clusters/prod/web.yaml": HelmRelease{Name: "web", Spec: c.releaseSpec}.YAML(),
		})
	}

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "refuses a move between unrelated Kustomizations",
			Files: releaseWithValuesFrom(cluster{
				manifestsA:  oneLosesValue,
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `a/all.yaml:\d+:.*commit the change to ConfigMap web/two first`,
		},
		{
			Name: "accepts a move if the new place is applied first",
			Files: releaseWithValuesFrom(cluster{
				specA:       "dependsOn: [{name: b}]",
				manifestsA:  oneLosesValue,
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
		},
		{
			Name: "refuses a move if the old place is applied first",
			Files: releaseWithValuesFrom(cluster{
				specB:       "dependsOn: [{name: a}]",
				manifestsA:  oneLosesValue,
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts a move within one Kustomization",
			Files: releaseWithValuesFrom(cluster{manifestsA: oneLosesValue + twoGainsValue, releaseSpec: readsBoth}),
		},
		{
			Name: "accepts a copy",
			Files: releaseWithValuesFrom(cluster{
				manifestsA: valuesIn(configMap{
					name:     "one",
					metadata: watchedByFlux,
					values:   "data: true" + Added(", a: 1"),
				}),
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
		},
		{
			Name: "refuses a move out of a ConfigMap that is not watched",
			Files: releaseWithValuesFrom(cluster{
				manifestsA:  valuesIn(configMap{name: "one", values: Removed("data: true")}),
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless ConfigMap web/two is updated before the release is next reconciled",
		},
		{
			Name: "refuses a move to a new optional ConfigMap",
			Files: releaseWithValuesFrom(cluster{
				manifestsA:  oneLosesValue,
				manifestsB:  Added(valuesIn(configMap{name: "two", values: "data: true"})),
				releaseSpec: readsTwoOptionally,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless the values of ConfigMap two prevent it",
		},
		{
			Name: "refuses a move into the release's spec",
			Files: releaseWithValuesFrom(cluster{
				manifestsA:  oneLosesValue,
				releaseSpec: "valuesFrom: [{kind: ConfigMap, name: one}]\n  " + Added("values: {data: true}"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "without that to its spec",
		},
		{
			Name: "refuses a move out of the release's spec",
			Files: releaseWithValuesFrom(cluster{
				manifestsB:  twoGainsValue,
				releaseSpec: "valuesFrom: [{kind: ConfigMap, name: two}]\n  " + Removed("values: {data: true}"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "commit the change to ConfigMap web/two first",
		},
		{
			// Flux does not upgrade a release while a required ConfigMap is missing.
			Name: "accepts a move to a new ConfigMap that the release waits for",
			Files: releaseWithValuesFrom(cluster{
				manifestsB:  Added(valuesIn(configMap{name: "two", values: "data: true"})),
				releaseSpec: Changed("values: {data: true}", "valuesFrom: [{kind: ConfigMap, name: two}]"),
			}),
		},
	})
}
