package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A workload that mounts another claim starts without its data. That is certain if the claim is new and nothing fills
// it. Each Deployment has its claim as the volume v. The existing data is in the claim web/data.
func TestAWorkloadThatSwitchesToAnEmptyClaimIsDataLoss(t *testing.T) {
	const dataMount = "{name: v, mountPath: /data}"
	switchesToNextClaim := deploymentWithClaim{
		Name:      "a",
		Namespace: "web",
		Claim:     Changed("data", "next"),
		Mounts:    dataMount,
	}.YAML()
	nextClaim := Claim{Name: "next", Namespace: "web"}.YAML()
	swapsItsTwoClaims := strings.Replace(
		deploymentWithClaim{
			Name:      "a",
			Namespace: "web",
			Claim:     Changed("data", "next"),
			Mounts:    dataMount + ", {name: w, mountPath: /media}",
		}.YAML(),
		"volumes: [",
		"volumes: [{name: w, persistentVolumeClaim: {claimName: "+Changed("next", "data")+"} }, ",
		1,
	)
	switchesAndCopiesTheData := strings.Replace(
		switchesToNextClaim,
		"volumes: [",
		Added(
			"initContainers: [{name: cp, image: cp, volumeMounts: [{name: old, mountPath: /old}]}], ",
		)+"volumes: ["+Added("{name: old, persistentVolumeClaim: {claimName: data} }, "),
		1,
	)

	RunCases(t, []Case{
		{
			Name: "refuses a switch to a new claim",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: dataClaim + Added(nextClaim) + switchesToNextClaim,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "claim data.*PersistentVolumeClaim web/next is new and empty",
		},
		{
			Name: "refuses a switch if another workload still writes the old claim",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim + Added(nextClaim) + switchesToNextClaim +
					deploymentWithClaim{Name: "b", Namespace: "web", Claim: "data", Mounts: dataMount}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "PersistentVolumeClaim web/next is new and empty",
		},
		{
			Name: "refuses two claims that swap their paths",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: dataClaim + nextClaim + swapsItsTwoClaims,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantOutput:   "it mounts claim next there",
		},
		{
			Name:         "refuses a switch to a claim that already exists",
			Files:        FluxApps{Spec: "prune: true", Manifests: dataClaim + nextClaim + switchesToNextClaim}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a corrected typo in the claim's name",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim +
					deploymentWithClaim{
						Name:      "a",
						Namespace: "web",
						Claim:     Changed("dtaa", "data"),
						Mounts:    dataMount,
					}.YAML(),
			}.Files(),
		},
		{
			Name: "accepts a switch to a clone",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim +
					Added(Claim{
						Name:      "next",
						Namespace: "web",
						Spec:      "dataSource: {kind: PersistentVolumeClaim, name: data}",
					}.YAML()) + switchesToNextClaim,
			}.Files(),
		},
		{
			Name: "refuses a switch to a new claim that names its volume",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: dataClaim +
					Added(Claim{Name: "next", Namespace: "web", Spec: "volumeName: nfs"}.YAML()) +
					switchesToNextClaim,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a switch if an init container can copy the data",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: dataClaim + Added(nextClaim) + switchesAndCopiesTheData,
			}.Files(),
		},
		{
			Name: "refuses a switch that also deletes the old claim",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: Removed(dataClaim) + Added(nextClaim) + switchesToNextClaim,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "keep it mounted: the annotation .* Deployment web/a starts without it",
		},
		{
			Name: "refuses a switch that deletes the old claim and turns pruning off too late",
			Files: FluxApps{
				Spec:      "prune: " + Changed("true", "false"),
				Manifests: Removed(dataClaim) + Added(nextClaim) + switchesToNextClaim,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantOutput:   "keep it mounted",
		},
	})
}
