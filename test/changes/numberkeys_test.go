package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Kustomize 5.8 fails on the same overlays.
func TestAnOverlayFailsOnANumberAsAKey(t *testing.T) {
	ports := func(key string) string {
		return ConfigMap{Name: "ports", Namespace: "web", Data: key + ": git"}.YAML()
	}
	overlay := func(resource, settings string) Files {
		return Files{"apps/kustomization.yaml": "resources: [ports.yaml]\n" + settings, "apps/ports.yaml": resource}
	}
	const (
		jsonPatch   = `patches: [{target: {kind: ConfigMap}, patch: '- {op: add, path: /data/mode, value: ssh}'}]`
		removal     = `patches: [{target: {kind: ConfigMap}, patch: '- {op: remove, path: /data/22}'}]`
		mergePatch  = `patches: [{path: patch.yaml}]`
		replacement = "configMapGenerator: [{name: ports, namespace: web, behavior: replace, literals: [a=b]}]\n"
		advice      = `write "22" in quotes`
	)
	buildFailed := []string{"error ManifestInvalid"}

	runCasesWithoutBase(t, []Case{
		{
			Name:         "fails without a transformer",
			Files:        overlay(ports("22"), ""),
			WantExitCode: 1,
			WantFindings: buildFailed,
			WantOutput:   advice,
		},
		{
			Name:         "fails below a JSON patch",
			Files:        overlay(ports("22"), jsonPatch),
			WantExitCode: 1,
			WantFindings: buildFailed,
			WantOutput:   advice,
		},
		{
			Name: "fails below the JSON patch of a component",
			Files: overlay(ports("22"), "components: [ssh]").
				With(Files{"apps/ssh/kustomization.yaml": "kind: Component\n" + jsonPatch}),
			WantExitCode: 1,
			WantFindings: buildFailed,
			WantOutput:   advice,
		},
		{
			Name:         "fails although a JSON patch removes the key",
			Files:        overlay(ports("22"), removal),
			WantExitCode: 1,
			WantFindings: buildFailed,
			WantOutput:   advice,
		},
		{
			Name:         "fails if a patch adds the key",
			Files:        overlay(ports("a"), mergePatch).With(Files{"apps/patch.yaml": ports("22")}),
			WantExitCode: 1,
			WantFindings: buildFailed,
			WantOutput:   advice,
		},
		{
			Name:         "fails on the key of a generator below a JSON patch",
			Files:        overlay(ports("a"), "configMapGenerator: [{name: tcp, literals: [22=git]}]\n"+jsonPatch),
			WantExitCode: 1,
			WantFindings: buildFailed,
			WantOutput:   "Kustomize needs string keys",
		},
		{
			Name:  "passes a key that a generator replaces before a JSON patch",
			Files: overlay(ports("22"), replacement+jsonPatch),
		},
		{
			Name:  "passes the key in quotes",
			Files: overlay(ports(`"22"`), jsonPatch),
		},
		{
			Name:         "fails on the key of a generator",
			Files:        overlay(ports("a"), "configMapGenerator: [{name: tcp, literals: [22=git]}]"),
			WantExitCode: 1,
			WantFindings: buildFailed,
		},
	})
}
