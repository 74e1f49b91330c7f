package changechecks_test

import (
	"fmt"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An ApplicationSet deletes the Application, and so the claim, of a cluster that its generator no longer selects.
func TestDeselectingAClusterOfAnApplicationSetIsDataLoss(t *testing.T) {
	const (
		selectsProd     = "{clusters: {selector: {matchLabels: {env: prod}}}}"
		placeholderMark = "⟦" // Starts a stand-in for a value of an unknown cluster.
	)
	claim := Claim{Name: "data"}.YAML()

	type fleet struct{ generator, clusters string }
	shopOn := func(f fleet) Files {
		return Files{
			"argocd/set.yaml":      shopApplicationSet{Generator: f.generator, Path: "apps/shop"}.YAML(),
			"argocd/clusters.yaml": f.clusters,
			"apps/shop/data.yaml":  claim,
		}
	}

	euLeavesProd := clusterSecret("eu", "env: "+Changed("prod", "dev")) + clusterSecret("us", "env: prod")
	usLeavesProd := clusterSecret("eu", "env: prod") + clusterSecret("us", "env: "+Changed("prod", "dev"))

	RunCases(t, []Case{
		{
			Name:         "refuses to deselect the first of two clusters",
			Files:        shopOn(fleet{generator: selectsProd, clusters: euLeavesProd}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*shop-eu.*DataLoss",
			WantNoMatch:  "shop-us|" + placeholderMark,
		},
		{
			Name:         "refuses to deselect the last of two clusters",
			Files:        shopOn(fleet{generator: selectsProd, clusters: usLeavesProd}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*shop-us.*DataLoss",
			WantNoMatch:  "shop-eu|" + placeholderMark,
		},
		{
			Name: "refuses to deselect a cluster that gets an overlay",
			Files: shopOn(fleet{generator: selectsProd, clusters: usLeavesProd}).With(Files{
				"apps/shop/kustomization.yaml": "resources: [data.yaml]",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*shop-us.*DataLoss",
			WantNoMatch:  "shop-eu",
		},
		{
			Name: "refuses to deselect a cluster that gets a chart",
			Files: WebChart(claim).With(Files{
				"argocd/set.yaml":      shopApplicationSet{Generator: selectsProd, Path: "charts/web"}.YAML(),
				"argocd/clusters.yaml": euLeavesProd,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*shop-eu.*DataLoss",
			WantNoMatch:  "shop-us",
		},
		{
			Name: "refuses to deselect a cluster by a label that an overlay sets",
			Files: shopOn(fleet{generator: selectsProd, clusters: clusterSecret("eu", "")}).With(Files{
				"argocd/kustomization.yaml": "resources: [set.yaml, clusters.yaml]\nlabels: [{pairs: {env: " +
					Changed("prod", "dev") + "}}]",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*shop-eu.*DataLoss",
		},
		{
			Name: "refuses to deselect a cluster whose address is encrypted",
			Files: shopOn(fleet{
				generator: selectsProd,
				clusters: Object{
					APIVersion: "bitnami.com/v1alpha1",
					Kind:       "SealedSecret",
					Name:       "eu",
					Namespace:  "argocd",
					Body: "spec: {encryptedData: {name: AgB, server: AgC}, " +
						"template: {metadata: {labels: {argocd.argoproj.io/secret-type: cluster, env: " +
						Changed("prod", "dev") + "}}}}",
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*name of eu.*DataLoss",
		},
		{
			Name: "refuses to deselect a cluster that the configuration declares",
			Files: shopOn(fleet{
				generator: "{clusters: {selector: {matchLabels: {env: " + Changed("prod", "production") + "}}}}",
			}).With(Files{".portcullis.yaml": "{version: 1, argocd: {clusters: [{name: eu, labels: {env: prod}}]}}"}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "error: .*shop-eu.*DataLoss",
			WantNoMatch:  "placeholders",
		},
		{
			Name: "accepts the first cluster that is selected",
			Files: shopOn(fleet{
				generator: selectsProd,
				clusters:  clusterSecret("eu", "env: "+Changed("dev", "prod")),
			}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name:        "accepts the first cluster that is registered",
			Files:       shopOn(fleet{generator: selectsProd, clusters: Added(clusterSecret("eu", "env: prod"))}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			// Without the Secret, Argo CD cannot reach the cluster to delete anything.
			Name: "accepts a cluster that is unregistered",
			Files: shopOn(fleet{
				generator: selectsProd,
				clusters:  Removed(clusterSecret("eu", "env: prod")) + clusterSecret("us", "env: prod"),
			}),
			WantNoMatch: "DataLoss",
		},
	})
}

// clusterSecret returns the Secret that registers a cluster with Argo CD.
func clusterSecret(name, labels string) string {
	return Object{
		Kind:      "Secret",
		Name:      name,
		Namespace: "argocd",
		Metadata:  "labels: {argocd.argoproj.io/secret-type: cluster, " + labels + "}",
		Body:      "stringData: {name: " + name + ", server: 'https://" + name + ".example.com'}",
	}.YAML()
}

// shopApplicationSet is an ApplicationSet that applies a folder to the clusters of a generator, as shop-CLUSTER.
type shopApplicationSet struct {
	Generator string
	Path      string
	Spec      string
}

func (f shopApplicationSet) YAML() string {
	return fmt.Sprintf(`---
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: fleet, namespace: argocd}
spec:
  goTemplate: true
  generators: [%s]
  %s
  template:
    metadata: {name: 'shop-{{ .name }}'}
    spec:
      project: default
      destination: {server: '{{ .server }}', namespace: shop}
      source: {repoURL: https://git.example.com/fleet.git, path: %s}
`, f.Generator, f.Spec, f.Path)
}
