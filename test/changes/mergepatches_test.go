package changes_test

import (
	"os"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The real kustomize decides each case: both must refuse the patch, or both must build the same objects.
func TestMergePatchesAreRefusedExactlyWhenKustomizeRefusesThem(t *testing.T) {
	programs := os.Getenv("KUSTOMIZE_58")
	if programs == "" {
		t.Skip("KUSTOMIZE_58 does not name a folder with kustomize")
	}

	const inJSON = `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "web"}}`

	tests := []struct {
		name  string
		patch string
	}{
		{name: "a missing target", patch: ConfigMap{Name: "other", Namespace: "web", Data: "color: red"}.YAML()},
		{
			name:  "a target with its prefix",
			patch: ConfigMap{Name: "prod-a", Namespace: "web", Data: "color: red"}.YAML(),
		},
		{name: "no namespace", patch: ConfigMap{Name: "a", Data: "color: red"}.YAML()},
		{
			name: "one target twice",
			patch: ConfigMap{Name: "a", Namespace: "web", Data: "color: red"}.YAML() +
				ConfigMap{Name: "a", Namespace: "web", Data: "size: s"}.YAML(),
		},
		{
			name: "two deletions",
			patch: Object{Kind: "ConfigMap", Name: "a", Namespace: "web", Body: "$patch: delete"}.YAML() +
				Object{Kind: "ConfigMap", Name: "b", Namespace: "web", Body: "$patch: delete"}.YAML(),
		},
		{
			name: "a deletion and an edit",
			patch: Object{Kind: "ConfigMap", Name: "a", Namespace: "web", Body: "$patch: delete"}.YAML() +
				ConfigMap{Name: "b", Namespace: "web", Data: "size: s"}.YAML(),
		},
		{name: "only a comment", patch: "# Nothing yet.\n"},
		{name: "only a separator", patch: "---\n"},
		{name: "only a newline", patch: "\n"},
		{name: "JSON", patch: inJSON},
		{name: "a List", patch: "apiVersion: v1\nkind: List\nitems: [" + inJSON + "]"},
		{name: "the operations of a JSON patch", patch: "- {op: add, path: /data, value: {}}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			compareWithKustomize(t, programs, Files{
				"prod/kustomization.yaml": "resources: [all.yaml]\nnamePrefix: prod-\n" +
					"patchesStrategicMerge: [valid.yaml, patch.yaml]\n",
				"prod/all.yaml":   EmptyConfigMap("a") + EmptyConfigMap("b") + EmptyConfigMap("c"),
				"prod/valid.yaml": ConfigMap{Name: "c", Namespace: "web", Data: "color: blue"}.YAML(),
				"prod/patch.yaml": tt.patch,
			})
		})
	}
}

// The change points the patch at a missing ConfigMap, and the configuration accepts what cannot be built.
func TestAnIgnoreOfNotBuiltLeavesTheErrorOfAFailingMergePatch(t *testing.T) {
	t.Parallel()
	files := FluxCluster(Files{
		".portcullis.yaml":        "{version: 1, ignores: [{code: NotBuilt, reason: known}]}",
		"apps/kustomization.yaml": "{resources: [all.yaml], patchesStrategicMerge: [patch.yaml]}",
		"apps/all.yaml":           EmptyConfigMap("settings"),
		"apps/patch.yaml": ConfigMap{
			Name:      Changed("settings", "missing"),
			Namespace: "web",
			Data:      "color: red",
		}.YAML(),
	})

	Case{Files: files, WantExitCode: cli.ExitFaults, WantFindings: []string{"error ManifestInvalid"}}.Check(t)
}
