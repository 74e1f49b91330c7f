package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Kustomize silently skips a patch whose target matches nothing.
func TestAPatchThatStopsSelectingItsTargetGetsAWarning(t *testing.T) {
	const deletingPatch = "patches: [{target: {kind: ConfigMap, name: web}, patch: '{$patch: delete, " +
		"apiVersion: v1, kind: ConfigMap, metadata: {name: web}}'}]"
	patchFor := func(name string) string {
		return "patches: [{target: {kind: ConfigMap, name: '" + name +
			"'}, patch: '- {op: add, path: /data, value: {a: b}}'}]"
	}

	type layers struct{ baseManifests, baseSettings, overlaySettings string }
	overlay := func(l layers) Files {
		return FluxApps{}.Files().With(Files{
			"apps/kustomization.yaml": "resources: [all.yaml, ../base]\n" + l.overlaySettings,
			"base/kustomization.yaml": "resources: [all.yaml]\n" + l.baseSettings,
			"base/all.yaml":           l.baseManifests,
		})
	}

	renamedTarget := EmptyConfigMap(Changed("web", "front"))
	unchangedTarget := EmptyConfigMap("web") + Added(EmptyConfigMap("more"))
	releaseWithPatchForWeb := func(template string) Files {
		return FluxRelease{
			Template: template,
			Spec: "values: {name: " + Changed("web", "front") + "}\n  postRenderers: [{kustomize: {" +
				patchFor("web") + "}}]",
		}.Files()
	}

	RunCases(t, []Case{
		{
			Name:         "warns of a renamed target, and gives its new name",
			Files:        overlay(layers{baseManifests: renamedTarget, overlaySettings: patchFor("web")}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   `adds ConfigMap "front"`,
		},
		{
			Name:         "points at the name in the patch",
			Files:        overlay(layers{baseManifests: renamedTarget, overlaySettings: patchFor("web")}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "apps/kustomization.yaml:2:38",
		},
		{
			Name: "warns of a renamed target of patchesJson6902",
			Files: overlay(layers{
				baseManifests:   renamedTarget,
				overlaySettings: strings.Replace(patchFor("web"), "patches", "patchesJson6902", 1),
			}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   `adds ConfigMap "front"`,
		},
		{
			Name:  "accepts a patch that follows the rename",
			Files: overlay(layers{baseManifests: renamedTarget, overlaySettings: patchFor(Changed("web", "front"))}),
		},
		{
			Name:  "accepts a pattern that selects both names",
			Files: overlay(layers{baseManifests: renamedTarget, overlaySettings: patchFor("web|front")}),
		},
		{
			Name:         "warns of a typo in a new patch",
			Files:        overlay(layers{baseManifests: unchangedTarget, overlaySettings: Added(patchFor("wbe"))}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   `"wbe"`,
		},
		{
			Name:  "accepts a patch that selected nothing before",
			Files: overlay(layers{baseManifests: renamedTarget, overlaySettings: patchFor("gone")}),
		},
		{
			Name: "accepts a patch that selects the name without its prefix",
			Files: overlay(layers{
				baseManifests:   unchangedTarget,
				baseSettings:    "namePrefix: " + Changed("a-", "b-"),
				overlaySettings: patchFor("web"),
			}),
		},
		{
			Name:  "accepts a new patch that deletes its target",
			Files: overlay(layers{baseManifests: unchangedTarget, overlaySettings: Added(deletingPatch)}),
		},
		{
			Name:         "warns of a patch in a Flux Kustomization",
			Files:        FluxApps{Spec: patchFor("web"), Manifests: renamedTarget}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "clusters/prod/apps.yaml:", // The file with the patch.
		},
		{
			Name: "accepts a shared patch that still has a target in another build",
			Files: overlay(layers{
				baseManifests:   EmptyConfigMap("other"),
				overlaySettings: "components: [../shared]",
			}).With(Files{
				"apps/all.yaml":             EmptyConfigMap("apps") + renamedTarget,
				"shared/kustomization.yaml": "kind: Component\n" + patchFor("web"),
				"clusters/prod/more.yaml": Kustomization{
					Name: "more",
					Path: "./more",
					Spec: "targetNamespace: more",
				}.YAML(),
				"more/kustomization.yaml": "resources: [all.yaml]\ncomponents: [../shared]",
				"more/all.yaml":           EmptyConfigMap("web"),
			}),
		},
		{
			Name:         "warns of a post-renderer whose target is renamed",
			Files:        releaseWithPatchForWeb(EmptyConfigMap("'{{ .Values.name }}'")),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   `adds ConfigMap "front"`,
		},
		{
			Name:  "accepts a post-renderer whose target stays",
			Files: releaseWithPatchForWeb(EmptyConfigMap("web") + EmptyConfigMap("'x-{{ .Values.name }}'")),
		},
	})
}
