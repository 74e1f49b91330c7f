package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// If an owner gets another destination, a finding names each object with data that it applied and that is in use.
func TestAnOwnerThatMovesToAnotherClusterLeavesItsDataBehind(t *testing.T) {
	const staysBehind = "stays behind, unless both are the same cluster"
	toEdge := Changed("name: in-cluster", "server: 'https://edge.example.com'")
	applicationWith := func(destination, manifests string) Files {
		return Files{
			"root.yaml": withDestination(
				Application{Name: "web", Path: "apps", Spec: AutomatedPrune}.YAML(),
				destination,
			),
			"apps/all.yaml": EmptyConfigMap("a") + manifests,
		}
	}
	mountedClaim := dataClaim +
		withMounts(
			PodOwner{
				Kind:      "Deployment",
				Name:      "web",
				Namespace: "web",
				PodSpec:   "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]",
			}.YAML(),
			"{name: data, mountPath: /data}",
		)
	database := Object{
		APIVersion: "postgresql.cnpg.io/v1",
		Kind:       "Cluster",
		Name:       "db",
		Namespace:  "web",
		Body:       "spec: {instances: 1}",
	}.YAML()
	moveSetToEdge := func(set string) Files {
		return argoRootWithClaimInWeb{
			RootSpec:  AutomatedPrune,
			Manifests: withDestination(set, toEdge),
		}.Files().With(Files{"web/db.yaml": database})
	}
	newKubeConfig := Added("kubeConfig: {secretRef: {name: edge}}")

	RunCases(t, []Case{
		{
			Name:  "accepts a move with an unused claim",
			Files: applicationWith(toEdge, dataClaim),
		},
		{
			Name:         "warns of a StatefulSet with claim templates",
			Files:        applicationWith(toEdge, Database{Name: "db", Namespace: "web", Image: "pg"}.YAML()),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "the data of StatefulSet web/db stays behind",
		},
		{
			Name:         "warns of an operator's database",
			Files:        applicationWith(toEdge, database),
			WantFindings: []string{"warning DataLoss"},
			WantMatch: "root.yaml:5:.*from its own cluster to https://edge.example.com, " +
				"and the data of Cluster web/db " + staysBehind,
		},
		{
			Name:  "accepts a move without data",
			Files: applicationWith(toEdge, Namespace("web")),
		},
		{
			Name:  "accepts another spelling of the same cluster",
			Files: applicationWith(Changed("name: in-cluster", "server: 'https://kubernetes.default.svc'"), database),
		},
		{
			Name:  "accepts a destination that is a variable",
			Files: applicationWith("name: "+Changed("in-cluster", "'${cluster}'"), database),
		},
		{
			Name:         "warns of a generated Application that moves",
			Files:        moveSetToEdge(applicationSet{Name: "a", Elements: "{id: web}"}.YAML()),
			WantFindings: []string{"warning DataLoss"},
			WantMatch:    "apps/all.yaml:.*Application argocd/web moves",
		},
		{
			Name: "accepts a set that never updates its Applications",
			Files: moveSetToEdge(applicationSet{
				Name:     "a",
				Elements: "{id: web}",
				Spec:     "syncPolicy: {applicationsSync: create-only}",
			}.YAML()),
		},
		{
			Name:         "warns of a Kustomization with a new kubeConfig",
			Files:        FluxApps{Spec: "prune: true, " + newKubeConfig, Manifests: mountedClaim}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "Kustomization flux-system/apps moves from its own cluster to flux-system/edge",
		},
		{
			Name:         "warns of a HelmRelease with a new kubeConfig",
			Files:        FluxRelease{Template: mountedClaim, Spec: newKubeConfig}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "HelmRelease web/web moves from its own cluster to web/edge",
		},
		{
			Name: "warns of a release whose Kustomization moves",
			Files: FluxRelease{Template: mountedClaim}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true, " + newKubeConfig,
				}.YAML(),
			}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "web/data " + staysBehind,
		},
		{
			Name:         "refuses a move that also removes the claim",
			Files:        FluxApps{Spec: "prune: true, " + newKubeConfig, Manifests: Removed(dataClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/data is deleted with the data on its volume: it is removed",
		},
		{
			Name: "refuses only once a StatefulSet that mounts its claim",
			Files: applicationWith(toEdge, withMounts(
				Database{Name: "db", Namespace: "web", Image: "pg"}.YAML(),
				"{name: data, mountPath: /data}",
			)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
