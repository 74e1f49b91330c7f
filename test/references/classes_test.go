package references_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A claim names a StorageClass that no manifest defines, beside one with a similar name.
// Classes often exist only in the cluster, so absence alone is no mistake.
func TestAMissingStorageClassIsReportedOnlyIfItLooksLikeATypo(t *testing.T) {
	const (
		typoMessage       = `never bound unless the cluster has it already; did you mean "bulk-a1"?`
		terraformManifest = `resource "kubectl_manifest" "a" {
  yaml_body = <<-YAML
    kind: StorageClass
    metadata:
      name: bulks-a1
  YAML
}
`
	)

	tests := []struct {
		name        string
		claimed     string
		defined     string
		terraform   string
		moreObjects string
		wantMessage string // Of the only finding, or empty for none.
	}{
		{name: "accepts another backend", claimed: "ebs-sc", defined: "efs-sc"},
		{name: "accepts another access mode", claimed: "ceph-rwx", defined: "ceph-rwo"},
		{name: "accepts a class that a cloud provides", claimed: "azurefile", defined: "azurefiles"},
		{
			name:      "accepts a class that Terraform creates",
			claimed:   "bulks-a1",
			defined:   "bulk-a1",
			terraform: terraformResource("kubernetes_storage_class_v1", "bulks-a1"),
		},
		{
			name:      "accepts a class in a manifest of Terraform",
			claimed:   "bulks-a1",
			defined:   "bulk-a1",
			terraform: terraformManifest,
		},
		{
			name:        "reports a typo",
			claimed:     "bulks-a1",
			defined:     "bulk-a1",
			wantMessage: typoMessage,
		},
		{
			name:        "reports it if Terraform creates another kind",
			claimed:     "bulks-a1",
			defined:     "bulk-a1",
			terraform:   terraformResource("kubernetes_secret_v1", "bulks-a1"),
			wantMessage: typoMessage,
		},
		{
			name:        "reports it if Terraform creates another name",
			claimed:     "bulks-a1",
			defined:     "bulk-a1",
			terraform:   terraformResource("kubernetes_storage_class_v1", "bulks-a1${var.b}"),
			wantMessage: typoMessage,
		},
		{
			name:        "reports a typo in a backend",
			claimed:     "esf-sc",
			defined:     "efs-sc",
			wantMessage: `did you mean "efs-sc"?`,
		},
		{
			name:        "reports a wrong separator",
			claimed:     "nfs-client",
			defined:     "nfsclient",
			wantMessage: `did you mean "nfsclient"?`,
		},
		{
			name:        "says that the similar class is in use",
			claimed:     "bulks-a1",
			defined:     "bulk-a1",
			moreObjects: Claim{Name: "logs", Namespace: "web", Spec: "storageClassName: bulk-a1"}.YAML(),
			wantMessage: `already; check the name: the files have "bulk-a1", which is in use`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			objects := storageClass(tt.defined) + claimOfClass(tt.claimed) + tt.moreObjects
			files := FluxCluster(Files{"apps/all.yaml": objects, "iac/main.tf": tt.terraform})

			got := validateRepository(t, files)

			if tt.wantMessage == "" {
				got.expectNoFindings(t)
				return
			}
			got.expectFindings(t, "ReferenceMissing")
			if message := got.Results[0].Message; !strings.Contains(message, tt.wantMessage) {
				t.Errorf("message = %q, want it to contain %q", message, tt.wantMessage)
			}
		})
	}
}

// The removal shows that the class came from the files. The class of another backend is not suggested.
func TestTheRemovalOfAClassWithAKnownNameIsReported(t *testing.T) {
	objects := storageClass("efs-sc") + Removed(storageClass("ebs-sc")) + claimOfClass("ebs-sc")

	Case{
		Files:        FluxCluster(Files{"apps/all.yaml": objects}),
		WantFindings: []string{"warning ReferenceMissing"},
		WantNoMatch:  "efs-sc",
	}.Check(t)
}

// storageClass returns the manifest of a StorageClass.
func storageClass(name string) string {
	return Object{
		APIVersion: "storage.k8s.io/v1",
		Kind:       "StorageClass",
		Name:       name,
		Body:       "provisioner: a.example.com",
	}.YAML()
}

// claimOfClass returns a claim that names a StorageClass.
func claimOfClass(class string) string {
	return Claim{Name: "data", Namespace: "web", Spec: "storageClassName: " + class}.YAML()
}

// terraformResource returns the Terraform code that creates a Kubernetes object.
func terraformResource(resourceType, name string) string {
	return fmt.Sprintf(`resource %q "a" {
  metadata {
    name = %q
  }
}
`, resourceType, name)
}
