package cli_test

import (
	"strings"
	"testing"
)

func TestAKustomizationInAnIgnoredFolderMayHaveAnotherSource(t *testing.T) {
	const source = "apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: flux-system, namespace: flux-system}\n" +
		"spec: {interval: 1h, url: 'https://git.example.com/fleet.git'}\n"
	const leftOut = "error: .*leaves out of the source"
	files := tree{
		"tests/kustomization.yaml": "resources: [cluster]", "tests/cluster/kustomization.yaml": "resources: [web.yaml]",
		"tests/cluster/web.yaml":       strings.Replace(fluxKustomization("web"), "./web", "./tests/web", 1),
		"tests/web/kustomization.yaml": "resources: [a.yaml]", "tests/web/a.yaml": namedConfigMap("a") + "  namespace: default\n",
	}
	files.with(tree{".sourceignore": "*\n!/src/\n"}).expect(t, "validate .", 0, "!"+leftOut)
	files.with(tree{".sourceignore": "/tests/web/a.yaml\n"}).expect(t, "validate .", 1, leftOut)
	files.with(tree{".sourceignore": "*\n!/src/\n", "src/source.yaml": source}).expect(t, "validate .", 1, leftOut)
	byHand := tree{".sourceignore": "/*\n!/web/\n", "tests/cluster/web.yaml": fluxKustomization("web"), "web/kustomization.yaml": "resources: [../common]"}
	files.with(byHand).with(tree{"common/kustomization.yaml": "resources: [a.yaml]", "common/a.yaml": namedConfigMap("a")}).expect(t, "validate .", 1, leftOut)
}
