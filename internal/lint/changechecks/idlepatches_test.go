package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestPatchesThatSelectNothing(t *testing.T) {
	patch := func(name string) string {
		return "patches: [{target: {kind: ConfigMap, name: '" + name + "'}, patch: '- {op: add, path: /data, value: {a: b}}'}]"
	}
	overlay := func(base, baseSettings, settings string) Files {
		return fluxApps("", "").With(Files{
			"apps/kustomization.yaml": "resources: [all.yaml, ../base]\n" + settings,
			"base/kustomization.yaml": "resources: [all.yaml]\n" + baseSettings, "base/all.yaml": base,
		})
	}
	renamed, kept := filler("<<web|front>>"), filler("web")+added(filler("more"))
	const deletion = `patches: [{target: {kind: ConfigMap, name: web}, patch: '{$patch: delete, apiVersion: v1, kind: ConfigMap, metadata: {name: web}}'}]`
	postRendered := func(template string) Files {
		return Flux(template, "values: {name: <<web|front>>}\n  postRenderers: [{kustomize: {"+patch("web")+"}}]")
	}
	const idle = "warning ReferenceMissing"
	expectOutcomes(t, map[string]outcome{
		"the target is renamed":      {overlay(renamed, "", patch("web")), idle, `adds ConfigMap "front"`},
		"it stands at the name":      {overlay(renamed, "", patch("web")), idle, "apps/kustomization.yaml:2:38"},
		"the older field":            {overlay(renamed, "", strings.Replace(patch("web"), "patches", "patchesJson6902", 1)), idle, `adds ConfigMap "front"`},
		"the patch follows":          {overlay(renamed, "", patch("<<web|front>>")), "", ""},
		"a pattern still selects":    {overlay(renamed, "", patch("web|front")), "", ""},
		"a new patch has a slip":     {overlay(kept, "", added(patch("wbe"))), idle, `"wbe"`},
		"it selected nothing before": {overlay(renamed, "", patch("gone")), "", ""},
		"an earlier name selects":    {overlay(kept, "namePrefix: <<a|b>>-", patch("web")), "", ""},
		"a new patch deletes":        {overlay(kept, "", added(deletion)), "", ""},
		"a patch of the owner":       {fluxApps(patch("web"), renamed), idle, "clusters/prod/apps.yaml:"},
		"another build has the target": {overlay(filler("other"), "", "components: [../shared]").With(Files{
			"apps/all.yaml": filler("apps") + renamed, "shared/kustomization.yaml": "kind: Component\n" + patch("web"),
			"clusters/prod/more.yaml": Kustomization("more", "./more", "targetNamespace: more"),
			"more/kustomization.yaml": "resources: [all.yaml]\ncomponents: [../shared]", "more/all.yaml": filler("web"),
		}), "", ""},
		"a post-renderer":            {postRendered(filler("'{{ .Values.name }}'")), idle, `adds ConfigMap "front"`},
		"the chart keeps the target": {postRendered(filler("web") + filler("'x-{{ .Values.name }}'")), "", ""},
	})
}
