package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A Kustomization without a path would apply the whole repository, even tools/lint.yaml, which is no manifest. Only the
// path that a patch gives it counts, so the removed claim is the only finding.
func TestAKustomizationAppliesThePathThatAPatchGivesIt(t *testing.T) {
	const pathPatch = `patches: [{target: {name: apps}, patch: '[{"op": "add", "path": "/spec/path", ` +
		`"value": "./apps"}]'}]`
	withPlaceholder := Kustomization{Name: "apps", Path: "./", Spec: "prune: true"}.YAML()
	withoutPath := strings.Replace(withPlaceholder, "path: ./, ", "", 1)
	change := Files{
		"clusters/prod/sync.yaml": FluxBootstrap("prod") + Namespace("web"),
		"apps/all.yaml":           EmptyConfigMap("apps") + Removed(dataClaim),
		"tools/lint.yaml":         "level: " + Changed("a", "b") + "\n",
	}

	tests := []struct {
		name   string
		layout Files
	}{
		{
			name: "an overlay adds the path to a base",
			layout: Files{
				"base/apps.yaml":                   withoutPath,
				"base/kustomization.yaml":          "resources: [apps.yaml]",
				"clusters/prod/kustomization.yaml": "resources: [sync.yaml, ../../base]\n" + pathPatch,
			},
		},
		{
			name: "an overlay replaces a placeholder",
			layout: Files{
				"base/apps.yaml":                   withPlaceholder,
				"base/kustomization.yaml":          "resources: [apps.yaml]",
				"clusters/prod/kustomization.yaml": "resources: [sync.yaml, ../../base]\n" + pathPatch,
			},
		},
		{
			name: "an overlay adds the path to a plain file",
			layout: Files{
				"base/apps.yaml":                   withoutPath,
				"clusters/prod/kustomization.yaml": "resources: [sync.yaml, ../../base/apps.yaml]\n" + pathPatch,
			},
		},
		{
			name: "a Flux Kustomization adds the path",
			layout: Files{
				"base/apps.yaml": withoutPath,
				"clusters/prod/base.yaml": Kustomization{
					Name: "base",
					Path: "./base",
					Spec: "prune: true, " + pathPatch,
				}.YAML(),
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			Case{
				Files:        tt.layout.With(change),
				WantExitCode: 1,
				WantFindings: []string{"error DataLoss"},
				WantOutput:   "PersistentVolumeClaim web/data",
			}.Check(t)
		})
	}
}
