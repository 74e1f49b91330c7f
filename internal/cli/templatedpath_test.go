package cli_test

import "testing"

func TestAFolderThatATemplatedPathMatchesMayBeApplied(t *testing.T) {
	const source = "project: default, destination: {name: in-cluster, namespace: default}, source: {repoURL: 'https://git.example.com/fleet.git', path: "
	setOf := func(path string) tree {
		return tree{"argo/all.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: root, namespace: argocd}\n" +
			"spec: {" + source + "argo}}\n" +
			"---\napiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: set, namespace: argocd}\n" +
			"spec: {generators: [{clusters: {}}], template: {metadata: {name: '{{name}}'}, spec: {" + source + "'" + path + "'}}}}\n"}
	}
	broken := tree{"envs/prod/kustomization.yaml": "resources: [gone.yaml]"}
	setOf("envs/{{name}}").with(broken).expect(t, "validate .", 1, "!delete it")
	setOf("other/{{name}}").with(broken).expect(t, "validate .", 1, "delete it")

	base := tree{"base/a/kustomization.yaml": "resources: [a.yaml]", "base/a/a.yaml": namedConfigMap("a") + "  namespace: default\ndate: {}\n"}
	setOf("base/{{name}}").with(base).expect(t, "validate .", 0, "FieldUnknown", "!left out")
	setOf("other/{{name}}").with(base).expect(t, "validate .", 2, "left out", "!FieldUnknown")
}
