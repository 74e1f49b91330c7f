package changes

import (
	"os"
	"testing"
)

func TestMergePatchesAreRefusedExactlyWhenKustomizeRefusesThem(t *testing.T) {
	programs := os.Getenv("KUSTOMIZE_58")
	if programs == "" {
		t.Skip("KUSTOMIZE_58 does not name a folder with kustomize")
	}

	const inJSON = `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "web"}}`
	for name, patch := range map[string]string{
		"a missing target":         InWeb("ConfigMap", "other", "data: {color: red}"),
		"a target with its prefix": InWeb("ConfigMap", "prod-a", "data: {color: red}"),
		"no namespace":             Object("v1", "ConfigMap", "a", "data: {color: red}"),
		"one target twice":         InWeb("ConfigMap", "a", "data: {color: red}") + InWeb("ConfigMap", "a", "data: {size: s}"),
		"two deletions":            InWeb("ConfigMap", "a", "$patch: delete") + InWeb("ConfigMap", "b", "$patch: delete"),
		"a deletion and an edit":   InWeb("ConfigMap", "a", "$patch: delete") + InWeb("ConfigMap", "b", "data: {size: s}"),
		"only a comment":           "# Nothing yet.\n",
		"only a separator":         "---\n",
		"only a newline":           "\n",
		"JSON":                     inJSON,
		"a List":                   "apiVersion: v1\nkind: List\nitems: [" + inJSON + "]",
		"operations":               "- {op: add, path: /data, value: {}}",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			compareWithKustomize(t, programs, Files{
				"prod/kustomization.yaml": "resources: [all.yaml]\nnamePrefix: prod-\n" +
					"patchesStrategicMerge: [valid.yaml, patch.yaml]\n",
				"prod/all.yaml": InWeb(
					"ConfigMap",
					"a",
					"",
				) + InWeb(
					"ConfigMap",
					"b",
					"",
				) + InWeb(
					"ConfigMap",
					"c",
					"",
				),
				"prod/valid.yaml": InWeb("ConfigMap", "c", "data: {color: blue}"),
				"prod/patch.yaml": patch,
			})
		})
	}
}

func TestAnIgnoreOfNotBuiltStillAcceptsAFailingMergePatch(t *testing.T) {
	files := Manifests(Files{
		".portcullis.yaml":        "{version: 1, ignores: [{code: NotBuilt, reason: known}]}",
		"apps/kustomization.yaml": "{resources: [all.yaml], patchesStrategicMerge: [patch.yaml]}",
		"apps/all.yaml":           InWeb("ConfigMap", "settings", ""),
		"apps/patch.yaml":         InWeb("ConfigMap", "<<settings|missing>>", "data: {color: red}"),
	})

	verdict{files: files, code: 0, lacks: anyFinding}.check(t)
}
