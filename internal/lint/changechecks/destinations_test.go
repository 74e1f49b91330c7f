package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

// The law: if an owner gets another destination, a finding names each object with data that it applied and that is in use.
func TestOwnersThatMove(t *testing.T) {
	const toEdge, stays = "<<name: in-cluster|server: 'https://edge.example.com'>>", "stays behind, unless both are the same cluster"
	argo := func(destination, manifests string) Files {
		return Files{"root.yaml": strings.Replace(Application("web", "apps", prune), "name: in-cluster", destination, 1), "apps/all.yaml": filler("a") + manifests}
	}
	inUse := dataClaim("") + strings.Replace(PodOf("Deployment", "web, namespace: web", "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"),
		"'a:1'", "'a:1', volumeMounts: [{name: data, mountPath: /data}]", 1)
	database := Object("postgresql.cnpg.io/v1", "Cluster", "db, namespace: web", "spec: {instances: 1}")
	generated := func(set string) Files {
		return belowRoot(prune, strings.Replace(set, "name: in-cluster", toEdge, 1)).With(Files{"web/db.yaml": database})
	}
	kubeConfig := added("kubeConfig: {secretRef: {name: edge}}")
	runStepCases(t, map[string]outcome{
		"an unused claim":      {argo(toEdge, dataClaim("")), "", ""},
		"claim templates":      {argo(toEdge, Database("db, namespace: web", "pg", "1Gi", "")), atRisk, "StatefulSet web/db"},
		"a database":           {argo(toEdge, database), atRisk, `root.yaml:5:.*from its own cluster to https://edge.example.com, and the data of Cluster web/db ` + stays},
		"no data":              {argo(toEdge, Object("v1", "Namespace", "web", "")), "", ""},
		"the same cluster":     {argo("<<name: in-cluster|server: 'https://kubernetes.default.svc'>>", database), "", ""},
		"a variable":           {argo("name: <<in-cluster|'${cluster}'>>", database), "", ""},
		"generated":            {generated(setOf("a", "{id: web}")), atRisk, "apps/all.yaml:.*Application argocd/web moves"},
		"never updated":        {generated(strings.Replace(setOf("a", "{id: web}"), "generators:", "syncPolicy: {applicationsSync: create-only}, generators:", 1)), "", ""},
		"a Kustomization":      {fluxApps("prune: true, "+kubeConfig, inUse), atRisk, "to flux-system/edge"},
		"a HelmRelease":        {Flux(inUse, kubeConfig), atRisk, "HelmRelease web/web moves"},
		"through a release":    {Flux(inUse, "").With(Files{"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, "+kubeConfig)}), atRisk, "web/data " + stays},
		"pruned as well":       {fluxApps("prune: true, "+kubeConfig, removed(dataClaim(""))), lost, "it is removed"},
		"told at its workload": {argo(toEdge, strings.Replace(Database("db, namespace: web", "pg", "1Gi", ""), "'pg'", "pg, volumeMounts: [{name: data, mountPath: /data}]", 1)), atRisk, ""},
	})
}
