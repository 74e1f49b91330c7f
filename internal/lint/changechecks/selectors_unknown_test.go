package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// If the files do not tell which clusters exist, a loss is possible but not certain. The ApplicationSet fleet deploys a
// claim to each selected cluster, and deletes it where a cluster drops out. Clusters are known from their Secrets, and
// most cases have none.
func TestANarrowerSelectionOfUnknownClustersGetsAWarning(t *testing.T) {
	const selectsProd = "{clusters: {selector: {matchLabels: {env: prod}}}}"
	claim := Claim{Name: "data"}.YAML()

	type fleet struct{ generator, clusters string }
	shopOn := func(f fleet) Files {
		return Files{
			"argocd/set.yaml":      shopApplicationSet{Generator: f.generator, Path: "apps/shop"}.YAML(),
			"argocd/clusters.yaml": f.clusters,
			"apps/shop/data.yaml":  claim,
		}
	}

	selectsEnvIn := func(values string) string {
		return "{clusters: {selector: {matchExpressions: [{key: env, operator: In, values: [" + values + "]}]}}}"
	}

	RunCases(t, []Case{
		{
			Name:         "warns of a narrower selector",
			Files:        shopOn(fleet{generator: selectsEnvIn("prod" + Removed(", dev"))}),
			WantFindings: []string{"warning DataLoss"},
			WantMatch: `(?s)set.yaml:7:.*warning: .*fewer clusters.*data.*DataLoss.*placeholders: 1 ` +
				`\(fleet\).*destination.server`,
		},
		{
			Name:         "refuses a selector that no selected cluster can meet",
			Files:        shopOn(fleet{generator: selectsEnvIn(Changed("prod, dev", "production"))}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "# portcullis:ignore DataLoss REASON",
		},
		{
			Name: "accepts that selector with the comment that the error prints",
			Files: shopOn(fleet{
				generator: selectsEnvIn(Changed("prod", "production")) +
					Added(" # portcullis:ignore DataLoss relabelled") + "\n    ",
			}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name: "refuses a selector that is turned into its opposite",
			Files: shopOn(fleet{
				generator: "{clusters: {selector: {matchExpressions: [{key: env, operator: " +
					Changed("Exists", "DoesNotExist") + "}]}}}",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "warns of a selector that keeps one of its values",
			Files:        shopOn(fleet{generator: selectsEnvIn("prod, " + Changed("dev", "test"))}),
			WantFindings: []string{"warning DataLoss"},
		},
		{
			Name: "warns of a selector with another label",
			Files: shopOn(fleet{
				generator: "{clusters: {selector: {matchLabels: {" + Changed("env", "stage") + ": prod}}}}",
			}),
			WantFindings: []string{"warning DataLoss"},
		},
		{
			Name:         "warns of a value that becomes a variable",
			Files:        shopOn(fleet{generator: selectsEnvIn(Changed("prod", "'${ENV}'"))}),
			WantFindings: []string{"warning DataLoss"},
		},
		{
			Name:        "accepts a wider selector",
			Files:       shopOn(fleet{generator: selectsEnvIn("prod" + Added(", dev"))}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name: "warns of a new selector",
			Files: shopOn(fleet{
				generator: "{clusters: {}" + Added(", selector: {matchLabels: {name: eu}}") + "}",
			}),
			WantFindings: []string{"warning DataLoss"},
			WantMatch:    "warning: .*fewer clusters",
		},
		{
			Name: "accepts a narrower selector in a set that deletes no Application",
			Files: shopOn(fleet{}).With(Files{
				"argocd/set.yaml": shopApplicationSet{
					Generator: selectsEnvIn("prod" + Removed(", dev")),
					Path:      "apps/shop",
					Spec:      "syncPolicy: {applicationsSync: create-update}",
				}.YAML(),
			}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name: "does not refuse if two Secrets disagree about a cluster",
			Files: shopOn(fleet{generator: selectsProd}).With(Files{
				"a/secret.yaml": clusterSecret("eu", "env: prod, tier: a"),
				"b/secret.yaml": clusterSecret("eu", "env: "+Changed("prod", "dev")),
			}),
			WantOutput:  "ApplicationSets with placeholders",
			WantNoMatch: ": error: ",
		},
		{
			Name: "warns of a label that the local cluster may lack",
			Files: shopOn(fleet{
				generator: "{clusters: {values: {" + Added(`env: '{{ index .metadata.labels "env" }}'`) + "}}}",
				clusters:  clusterSecret("eu", "env: shop"),
			}),
			WantFindings: []string{"warning ManifestInvalid"},
			WantMatch:    "warning: .*in-cluster has a Secret outside",
			WantNoMatch:  ": error: ",
		},
	})
}
