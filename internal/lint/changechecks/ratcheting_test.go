package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Since Kubernetes 1.30, the API server accepts an invalid value that an update leaves as it is (validation
// ratcheting).
func TestAStricterCRDOnlyWarnsOfValuesThatAreAlreadyStored(t *testing.T) {
	stricterCRD := DiskCRD{
		Group:      "example.com",
		Properties: "tier: {type: string, enum: [a, b" + Removed(", c, d") + "]}",
	}.YAML()
	crdThatNowRequiresTier := strings.Replace(
		DiskCRD{Group: "example.com", Properties: "tier: {type: string}"}.YAML(),
		"spec: {type: object,",
		"spec: {type: object, "+Added("required: [tier],"),
		1,
	)

	RunCases(t, []Case{
		{
			Name: "warns of an unchanged resource",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: stricterCRD + disk{Version: "v1", Spec: "tier: c"}.YAML(),
			}.Files(),
			WantFindings: []string{"warning FieldInvalid"},
			WantOutput:   "a new cluster fails",
		},
		{
			Name: "warns of a resource in which another field changes",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: stricterCRD + disk{Version: "v1", Spec: "tier: c" + Added(", zone: a")}.YAML(),
			}.Files(),
			WantFindings: []string{"warning FieldInvalid"},
		},
		{
			Name: "warns of an unchanged resource in a chart",
			Files: FluxRelease{
				Template:      disk{Version: "v1", Spec: "tier: c"}.YAML(),
				WithNamespace: true,
			}.Files().With(Files{"clusters/prod/crd.yaml": stricterCRD}),
			WantFindings: []string{"warning ObjectInvalid"},
			WantOutput:   "a new cluster fails",
		},
		{
			Name: "refuses a change to another invalid value",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: stricterCRD + disk{Version: "v1", Spec: "tier: " + Changed("c", "d")}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
		},
		{
			Name: "refuses a stored value of the wrong type",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: DiskCRD{
					Group:      "example.com",
					Properties: "tier: {type: " + Changed("string", "integer") + "}",
				}.YAML() +
					disk{Version: "v1", Spec: "tier: c"}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
		},
		{
			Name: "warns of a missing field that becomes required",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: crdThatNowRequiresTier + disk{Version: "v1", Spec: "zone: a"}.YAML(),
			}.Files(),
			WantFindings: []string{"warning FieldInvalid"},
			WantOutput:   "a new cluster fails",
		},
		{
			Name: "refuses a new resource",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: stricterCRD + Added(disk{Version: "v1", Spec: "tier: c"}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
		},
		{
			Name: "refuses a stored value on Kubernetes 1.29",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: stricterCRD + disk{Version: "v1", Spec: "tier: c"}.YAML(),
			}.Files().With(Files{".portcullis.yaml": "{version: 1, kubeVersion: '1.29'}"}),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
		},
		{
			Name: "refuses a field that the CRD drops",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: DiskCRD{Group: "example.com", Properties: Removed("tier: {type: string}")}.YAML() +
					disk{Version: "v1", Spec: "tier: c"}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error FieldUnknown"},
		},
	})
}
