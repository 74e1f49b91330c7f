package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The advice of a finding keeps its data by itself, whatever is done about the other findings. The advice is a list of
// steps that end in semicolons, so [^;]+ matches the rest of one step. The hint "to accept" follows the last step.
func TestAdviceOnALossKeepsEverythingThatTheDataNeeds(t *testing.T) {
	deploymentThatUnmounts := strings.Replace(
		PodOwner{
			Kind:      "Deployment",
			Name:      "web",
			Namespace: "web",
			PodSpec:   Removed("volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"),
		}.YAML(),
		"'a:1'",
		"'a:1'"+Removed(", volumeMounts: [{name: data, mountPath: /data}]"),
		1,
	)

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "also keeps the Namespace of a claim",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: Removed(Namespace("shop") + Claim{Name: "data", Namespace: "shop"}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch: `on PersistentVolumeClaim shop/data: [^;]+; \(2\) before this change, ` +
				`also deploy this annotation on Namespace shop: [^;]+;`,
		},
		{
			Name:         "does not keep an unrelated Namespace",
			Files:        FluxApps{Spec: "prune: true", Manifests: Removed(Namespace("shop") + dataClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    "on PersistentVolumeClaim web/data: [^;]+; to accept",
		},
		{
			Name: "also keeps the CRD of a custom resource",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: Removed(
					DiskCRD{Group: "example.com", Properties: "storage: {type: string}"}.YAML() +
						disk{Version: "v1", Spec: "storage: 1Gi"}.YAML(),
				),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning DataLoss"},
			WantMatch: `on Disk web/a: [^;]+; \(2\) before this change, ` +
				`also deploy this annotation on CustomResourceDefinition disks.example.com: [^;]+;`,
		},
		{
			Name: "annotates the live claim if only the install renders it",
			Files: FluxRelease{
				Template: EmptyConfigMap("a") + renderedIf(".Release.IsInstall", Claim{Name: "data"}.YAML()),
				Spec:     "values: {a: " + Changed("1", "2") + "}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput: "before the merge: kubectl annotate persistentvolumeclaim data -n web " +
				"helm.sh/resource-policy=keep;",
		},
		{
			Name: "keeps the claim mounted in an Application that loses its root",
			Files: Files{
				"argo/all.yaml": Removed(
					pruningRootApplication("argo") +
						Application{
							Name:     "web",
							Metadata: ResourcesFinalizer,
							Path:     "web",
							Spec:     AutomatedPrune,
						}.YAML(),
				),
				"web/all.yaml": deploymentThatUnmounts + Removed(dataClaim),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    "keep it mounted: .* Deployment web/web starts without it",
		},
		{
			Name: "keeps the name of a StatefulSet",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: Database{
					Name:      Changed("a", "b"),
					Namespace: "web",
					Image:     "pg",
					Spec:      "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}",
				}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    "keep its name: the annotation .* StatefulSet web/b starts without it",
		},
	})
}
