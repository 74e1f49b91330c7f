package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// If a workload goes on and no workload writes to a claim that it wrote to, a finding names that claim. Each Deployment
// has its claim as the volume v. The existing data is in the claim web/data.
func TestAClaimThatNoWorkloadWritesAnyMoreIsDataLoss(t *testing.T) {
	const (
		dataMount     = "{name: v, mountPath: /data}"
		templateMount = "{name: data, mountPath: /data}"
	)
	stopsMountingData := deploymentWithClaim{
		Name:      "a",
		Namespace: "web",
		Claim:     "data",
		Mounts:    Removed(dataMount),
	}.YAML()
	statefulSetMounting := func(mounts string) string {
		return withMounts(Database{Name: "db", Namespace: "web", Image: "pg"}.YAML(), mounts)
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a claim that is unmounted",
			Files:        FluxApps{Spec: "prune: true", Manifests: dataClaim + stopsMountingData}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "no longer mounts claim data",
		},
		{
			Name: "accepts an unmounted claim that another workload writes",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim + stopsMountingData +
					deploymentWithClaim{Name: "b", Namespace: "web", Claim: "data", Mounts: dataMount}.YAML(),
			}.Files(),
		},
		{
			Name: "refuses an unmounted claim that another workload only reads",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim + stopsMountingData +
					deploymentWithClaim{
						Name:      "b",
						Namespace: "web",
						Claim:     "data",
						Mounts:    "{name: v, mountPath: /data, readOnly: true}",
					}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if only a claim of that name in another namespace is mounted",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim + stopsMountingData +
					deploymentWithClaim{Name: "b", Namespace: "default", Claim: "data", Mounts: dataMount}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a claim that is mounted at another path",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim +
					deploymentWithClaim{
						Name:      "a",
						Namespace: "web",
						Claim:     "data",
						Mounts:    "{name: v, mountPath: " + Changed("/data", "/srv") + "}",
					}.YAML(),
			}.Files(),
		},
		{
			Name: "accepts the removal of the workload",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim +
					Removed(deploymentWithClaim{
						Name:      "a",
						Namespace: "web",
						Claim:     "data",
						Mounts:    dataMount,
					}.YAML()),
			}.Files(),
		},
		{
			Name:         "refuses a claim template that is unmounted",
			Files:        FluxApps{Spec: "prune: true", Manifests: statefulSetMounting(Removed(templateMount))}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it no longer mounts claim data-db-*",
		},
	})
}
