package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The maximum of spec.asn does not fit into int32. From Kubernetes 1.36, no resource can set such a field.
func TestABoundOutsideItsFormatIsRefusedFromKubernetes136(t *testing.T) {
	crd := DiskCRD{Group: "example.com", Properties: "asn: {type: integer, format: int32, maximum: 4294967295}"}.YAML()
	files := FluxCluster(Files{
		"apps/all.yaml": crd +
			Object{
				APIVersion: "example.com/v1",
				Kind:       "Disk",
				Name:       "a",
				Namespace:  "web",
				Body:       "spec: {asn: 64512}",
			}.YAML(),
	})

	runCasesWithoutBase(t, []Case{
		{
			Name:  "accepts the field on Kubernetes 1.35",
			Files: files,
			Flags: []string{"--kube-version", "1.35.0"},
		},
		{
			Name:         "refuses the field on Kubernetes 1.36",
			Files:        files,
			Flags:        []string{"--kube-version", "1.36.0"},
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "spec.asn: cannot be set",
		},
		{
			Name:         "warns if the version is unknown",
			Files:        files,
			WantFindings: []string{"warning FieldInvalid"},
			WantOutput:   "spec.asn: cannot be set",
		},
	})
}
