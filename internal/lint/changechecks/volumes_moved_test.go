package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A workload that gets a new claim with its new name, namespace, cluster or kind starts without its data, even if the
// old claim is kept.
func TestAWorkloadThatIsRenamedOrMovedMustKeepItsClaim(t *testing.T) {
	const (
		dataMount     = "{name: v, mountPath: /data}"
		templateMount = "{name: data, mountPath: /data}"
		releaseName   = "'{{ .Release.Name }}'"
	)
	statefulSetMounting := func(mounts string) string {
		return withMounts(Database{Name: "db", Namespace: "web", Image: "pg"}.YAML(), mounts)
	}
	databaseDeploymentOn := func(claim string) string {
		return withImage(
			deploymentWithClaim{Name: "db", Namespace: "web", Claim: claim, Mounts: dataMount}.YAML(),
			"pg",
		)
	}
	deploymentOfRelease := deploymentWithClaim{Name: releaseName, Claim: releaseName, Mounts: dataMount}.YAML()
	nextClaim := Claim{Name: "next", Namespace: "web"}.YAML()

	RunCases(t, []Case{
		{
			Name: "accepts a renamed workload with the same claim",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim +
					deploymentWithClaim{
						Name:      Changed("a", "b"),
						Namespace: "web",
						Claim:     "data",
						Mounts:    dataMount,
					}.YAML(),
			}.Files(),
		},
		{
			Name: "refuses a move to another namespace",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: Claim{
					Name:        "data",
					Namespace:   Changed("web", "default"),
					Annotations: fluxPruneDisabled,
				}.YAML() +
					deploymentWithClaim{
						Name:      "a",
						Namespace: Changed("web", "default"),
						Claim:     "data",
						Mounts:    dataMount,
					}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "PersistentVolumeClaim default/data is new and empty",
		},
		{
			Name: "refuses a new release name that renames the claim",
			Files: FluxRelease{
				Template: Claim{Name: releaseName, Annotations: helmKeepPolicy}.YAML() + deploymentOfRelease,
				Spec:     Added("releaseName: shop"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Deployment web/shop starts without its data",
		},
		{
			Name: "refuses a new release name under Argo CD",
			Files: ArgoRelease{
				Template: Claim{Name: releaseName, Annotations: syncOptions("Prune=false")}.YAML() +
					deploymentOfRelease,
				Spec: AutomatedPrune,
			}.Files().With(Files{
				"apps/web.yaml": Application{
					Name:   "web",
					Path:   "charts/web",
					Source: Added("helm: {releaseName: shop}"),
					Spec:   AutomatedPrune,
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "no longer mounts claim web",
		},
		{
			Name: "warns of a move to another cluster",
			Files: Files{
				"root.yaml": withDestination(
					Application{Name: "web", Path: "apps", Spec: AutomatedPrune}.YAML(),
					"name: "+Changed("in-cluster", "edge"),
				),
				"apps/all.yaml": dataClaim +
					deploymentWithClaim{Name: "a", Namespace: "web", Claim: "data", Mounts: dataMount}.YAML(),
			},
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "web/data is new and empty",
		},
		{
			// data-db-0 is the claim that the StatefulSet db made from its template data.
			Name: "accepts a StatefulSet that becomes a Deployment with the same claim",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: Changed(
					statefulSetMounting(templateMount),
					databaseDeploymentOn("data-db-0"),
				),
			}.Files(),
		},
		{
			Name: "refuses a StatefulSet that becomes a Deployment with a new claim",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: Changed(
					statefulSetMounting(templateMount),
					nextClaim+databaseDeploymentOn("next"),
				),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it no longer mounts claim data-db-*",
		},
	})
}
