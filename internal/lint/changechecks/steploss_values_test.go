package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The chart renders its claim only with data: true. That value must be set whichever owners have applied the commit.
func TestAValueThatMovesBetweenOwnersMustNeverBeMissing(t *testing.T) {
	const (
		watched            = "labels: {reconcile.fluxcd.io/watch: Enabled}"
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

	oneLosesValue := valuesIn(configMap{name: "one", metadata: watched, values: Removed("data: true")})
	twoGainsValue := valuesIn(configMap{name: "two", metadata: watched, values: Added("data: true")})

	type cluster struct{ specA, specB, manifestsA, manifestsB, releaseSpec string }
	releaseIn := func(c cluster) Files {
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
			Files: releaseIn(cluster{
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
			Files: releaseIn(cluster{
				specA:       "dependsOn: [{name: b}]",
				manifestsA:  oneLosesValue,
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
		},
		{
			Name: "refuses a move if the old place is applied first",
			Files: releaseIn(cluster{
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
			Files: releaseIn(cluster{manifestsA: oneLosesValue + twoGainsValue, releaseSpec: readsBoth}),
		},
		{
			Name: "accepts a copy",
			Files: releaseIn(cluster{
				manifestsA: valuesIn(configMap{
					name:     "one",
					metadata: watched,
					values:   "data: true" + Added(", a: 1"),
				}),
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
		},
		{
			Name: "warns of a move out of a ConfigMap that is not watched",
			Files: releaseIn(cluster{
				manifestsA:  valuesIn(configMap{name: "one", values: Removed("data: true")}),
				manifestsB:  twoGainsValue,
				releaseSpec: readsBoth,
			}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "next reconciled",
		},
		{
			Name: "warns of a move to a new optional ConfigMap",
			Files: releaseIn(cluster{
				manifestsA:  oneLosesValue,
				manifestsB:  Added(valuesIn(configMap{name: "two", values: "data: true"})),
				releaseSpec: readsTwoOptionally,
			}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "values of ConfigMap two",
		},
		{
			Name: "refuses a move into the release's spec",
			Files: releaseIn(cluster{
				manifestsA:  oneLosesValue,
				releaseSpec: "valuesFrom: [{kind: ConfigMap, name: one}]\n  " + Added("values: {data: true}"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "without that to its spec",
		},
		{
			Name: "refuses a move out of the release's spec",
			Files: releaseIn(cluster{
				manifestsB:  twoGainsValue,
				releaseSpec: "valuesFrom: [{kind: ConfigMap, name: two}]\n  " + Removed("values: {data: true}"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "ConfigMap web/two first",
		},
		{
			Name: "accepts a move to a new ConfigMap that the release waits for",
			Files: releaseIn(cluster{
				manifestsB:  Added(valuesIn(configMap{name: "two", values: "data: true"})),
				releaseSpec: Changed("values: {data: true}", "valuesFrom: [{kind: ConfigMap, name: two}]"),
			}),
		},
	})
}
