package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func clusterSecret(name, labels string) string {
	return Object("v1", "Secret", name+", namespace: argocd, labels: {argocd.argoproj.io/secret-type: cluster, "+labels+"}",
		"stringData: {name: "+name+", server: 'https://"+name+".example.com'}")
}

// fleetSet returns an ApplicationSet that applies a folder to the clusters of a generator.
func fleetSet(generator, path, spec string) string {
	return Object("argoproj.io/v1alpha1", "ApplicationSet", "fleet, namespace: argocd", "spec:\n  goTemplate: true\n  generators: ["+generator+"]\n  "+spec+`
  template:
    metadata: {name: 'shop-{{ .name }}'}
    spec: {project: default, destination: {server: '{{ .server }}', namespace: shop}, source: {repoURL: https://git.example.com/fleet.git, path: `+path+"}}")
}

func TestClustersOfAnApplicationSet(t *testing.T) {
	const prod = "{clusters: {selector: {matchLabels: {env: prod}}}}"
	claim := Claim("data", "1Gi", "")
	fleet := func(generator, secrets string) Files {
		return Files{"argocd/set.yaml": fleetSet(generator, "apps/shop", ""), "argocd/clusters.yaml": secrets, "apps/shop/data.yaml": claim}
	}
	first := clusterSecret("eu", "env: <<prod|dev>>") + clusterSecret("us", "env: prod")
	last := clusterSecret("eu", "env: prod") + clusterSecret("us", "env: <<prod|dev>>")
	expression := func(values string) string {
		return "{clusters: {selector: {matchExpressions: [{key: env, operator: In, values: [" + values + "]}]}}}"
	}
	for name, v := range map[string]verdict{
		"the first of two is deselected": {fleet(prod, first), 1, `error: .*shop-eu.*DataLoss`, `shop-us|⟦`},
		"the last of two is deselected":  {fleet(prod, last), 1, `error: .*shop-us.*DataLoss`, `shop-eu|⟦`},
		"from an overlay":                {fleet(prod, last).With(Files{"apps/shop/kustomization.yaml": "resources: [data.yaml]"}), 1, `error: .*shop-us.*DataLoss`, `shop-eu`},
		"from a chart": {Chart(claim).With(Files{"argocd/set.yaml": fleetSet(prod, "charts/web", ""), "argocd/clusters.yaml": first}),
			1, `error: .*shop-eu.*DataLoss`, `shop-us`},
		"by a label that an overlay sets": {fleet(prod, clusterSecret("eu", "")).With(Files{
			"argocd/kustomization.yaml": "resources: [set.yaml, clusters.yaml]\nlabels: [{pairs: {env: <<prod|dev>>}}]",
		}), 1, `error: .*shop-eu.*DataLoss`, ""},
		"with an encrypted address": {fleet(prod, Object("bitnami.com/v1alpha1", "SealedSecret", "eu, namespace: argocd",
			"spec: {encryptedData: {name: AgB, server: AgC}, template: {metadata: {labels: {argocd.argoproj.io/secret-type: cluster, env: <<prod|dev>>}}}}")),
			1, `error: .*name of eu.*DataLoss`, ""},
		"declared in the configuration": {fleet("{clusters: {selector: {matchLabels: {env: <<prod|production>>}}}}", "").With(Files{
			".portcullis.yaml": "{version: 1, argocd: {clusters: [{name: eu, labels: {env: prod}}]}}",
		}), 1, `error: .*shop-eu.*DataLoss`, "placeholders"},
		"the first cluster is selected":  {fleet(prod, clusterSecret("eu", "env: <<dev|prod>>")), 0, "", anyFinding},
		"the first cluster is added":     {fleet(prod, "<<|"+clusterSecret("eu", "env: prod")+">>"), 0, "", anyFinding},
		"a cluster is unregistered":      {fleet(prod, removed(clusterSecret("eu", "env: prod"))+clusterSecret("us", "env: prod")), 0, "", "DataLoss"},
		"an unknown selection narrows":   {fleet(expression("prod<<, dev|>>"), ""), 0, `(?s)set.yaml:7:.*warning: .*fewer clusters.*data.*DataLoss.*placeholders: 1 \(fleet\).*destination.server`, ""},
		"an unknown selection widens":    {fleet(expression("prod<<|, dev>>"), ""), 0, "", anyFinding},
		"a selector is added":            {fleet("{clusters: {}<<|, selector: {matchLabels: {name: eu}}>>}", ""), 0, "warning: .*fewer clusters", ""},
		"the set deletes no Application": {fleet("", "").With(Files{"argocd/set.yaml": fleetSet(expression("prod<<, dev|>>"), "apps/shop", "syncPolicy: {applicationsSync: create-update}")}), 0, "", anyFinding},
		"two installations disagree": {fleet(prod, "").With(Files{
			"a/secret.yaml": clusterSecret("eu", "env: prod, tier: a"), "b/secret.yaml": clusterSecret("eu", "env: <<prod|dev>>"),
		}), 0, "placeholders", ": error: "},
		"the local cluster has no labels": {fleet("", clusterSecret("eu", "env: shop")).With(Files{
			"argocd/set.yaml": fleetSet("{clusters: {values: {<<|env: '{{ index .metadata.labels \"env\" }}'>>}}}", "apps/shop", ""),
		}), 0, "warning: .*in-cluster has a Secret outside", ": error: "},
	} {
		t.Run(name, v.check)
	}
}
