package references_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

func TestAClassThatIsKnownFromElsewhereIsNoSlip(t *testing.T) {
	const (
		slip     = `never bound unless the cluster has it already; did you mean "bulk-a1"?`
		resource = "resource \"kubernetes_storage_class_v1\" \"a\" {\n  metadata {\n    name = \"bulks-a1\"\n  }\n}\n"
		manifest = "resource \"kubectl_manifest\" \"a\" {\n  yaml_body = <<-YAML\n    kind: StorageClass\n    metadata:\n      name: bulks-a1\n  YAML\n}\n"
	)
	for name, c := range map[string]struct{ wanted, class, terraform, more, want string }{
		"another backend":     {wanted: "ebs-sc", class: "efs-sc"},
		"another access mode": {wanted: "ceph-rwx", class: "ceph-rwo"},
		"of a cloud":          {wanted: "azurefile", class: "azurefiles"},
		"of Terraform":        {wanted: "bulks-a1", class: "bulk-a1", terraform: resource},
		"of a manifest there": {wanted: "bulks-a1", class: "bulk-a1", terraform: manifest},
		"a slip":              {wanted: "bulks-a1", class: "bulk-a1", want: slip},
		"of another kind":     {wanted: "bulks-a1", class: "bulk-a1", terraform: strings.Replace(resource, "storage_class", "secret", 1), want: slip},
		"of another name":     {wanted: "bulks-a1", class: "bulk-a1", terraform: strings.Replace(resource, "a1", "a1${var.b}", 1), want: slip},
		"a slip in a backend": {wanted: "esf-sc", class: "efs-sc", want: `did you mean "efs-sc"?`},
		"a wrong separator":   {wanted: "nfs-client", class: "nfsclient", want: `did you mean "nfsclient"?`},
		"a slip of one in use": {
			wanted: "bulks-a1", class: "bulk-a1", more: changes.Claim("logs, namespace: web", "1Gi", "storageClassName: bulk-a1"),
			want: `already; check the name: the files have "bulk-a1", which is in use`,
		},
	} {
		objects := changes.Object("storage.k8s.io/v1", "StorageClass", c.class, "provisioner: a.example.com") +
			changes.Claim("data, namespace: web", "1Gi", "storageClassName: "+c.wanted) + c.more
		_, got := codesOf(t, changes.Manifests(changes.Files{"apps/all.yaml": objects, "iac/main.tf": c.terraform}))
		if len(got.Results) != min(1, len(c.want)) || c.want != "" && !strings.Contains(got.Results[0].Message, c.want) {
			t.Errorf("%s: want %q, got %+v", name, c.want, got)
		}
	}
}

func TestTheRemovalOfAClassWithAKnownNameIsReported(t *testing.T) {
	class := func(name string) string {
		return changes.Object("storage.k8s.io/v1", "StorageClass", name, "provisioner: a.example.com")
	}
	objects := class("efs-sc") + "<<" + class("ebs-sc") + "|>>" + changes.Claim("data, namespace: web", "1Gi", "storageClassName: ebs-sc")
	out, _ := changes.Run(t, changes.Manifests(changes.Files{"apps/all.yaml": objects}).Write(t), "validate")
	if !strings.Contains(out, "[ReferenceMissing]") || strings.Contains(out, "efs-sc") {
		t.Errorf("got\n%s", out)
	}
}
