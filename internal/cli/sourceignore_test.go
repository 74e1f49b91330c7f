package cli_test

import "testing"

func TestAKustomizationInAnIgnoredFolderMayHaveAnotherSource(t *testing.T) {
	const source = "apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: flux-system, namespace: flux-system}\n" +
		"spec: {interval: 1h, url: 'https://git.example.com/fleet.git'}\n"
	const leftOut = "error: .*leaves out of the source"
	files := tree{
		"tests/kustomization.yaml": "resources: [cluster]", "tests/cluster/kustomization.yaml": "resources: [web.yaml]",
		"tests/cluster/web.yaml": fluxKustomization("web"),
		"web/kustomization.yaml": "resources: [a.yaml]", "web/a.yaml": namedConfigMap("a") + "  namespace: default\n",
	}
	files.with(tree{".sourceignore": "*\n!/src/\n"}).expect(t, "validate .", 0, "!"+leftOut)
	files.with(tree{".sourceignore": "/web/a.yaml\n"}).expect(t, "validate .", 1, leftOut)
	files.with(tree{".sourceignore": "*\n!/src/\n", "src/source.yaml": source}).expect(t, "validate .", 1, leftOut)
}
