package references_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

func TestABaseThatNothingAppliesIsNotTakenForApplied(t *testing.T) {
	const template = "{apiVersion: v1, kind: Pod, metadata: {name: '{{ .Release.Name }}'}, spec: {containers: [{name: a, image: a}], " +
		"volumes: [{name: v, nfs: {path: /, server: '{{ .Values.server }}'}}]}}"
	in := func(folder, objects string) changes.Files {
		return changes.Flux(template, "values: {server: nas}").With(changes.Files{
			folder + "/kustomization.yaml": "resources: [store]", folder + "/store/kustomization.yaml": "resources: [objects.yaml]",
			folder + "/store/objects.yaml": objects,
		})
	}
	overlay := func(values string) changes.Files {
		return changes.Files{
			"apps/store.yaml":         changes.Kustomization("store", "./prod", "prune: true"),
			"prod/kustomization.yaml": "resources: [../base/store]\npatches: [{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/values, value: " + values + "}'}]",
		}
	}
	release := changes.HelmRelease("store", "values: {}")
	ingress := changes.Object("networking.k8s.io/v1", "Ingress", "store, namespace: web", "spec: {rules: [{host: 'https://example.com'}]}")
	declared := changes.Files{".portcullis.yaml": "version: 1\nclusters: [{name: lab, paths: [base]}]"}
	for name, c := range map[string]struct {
		files changes.Files
		exit  int
		note  bool
	}{
		"completed by an overlay":     {files: in("base", release).With(overlay("{server: nas}"))},
		"not completed by an overlay": {files: in("base", release).With(overlay("{}")), exit: 1},
		"without an overlay":          {files: in("base", release), exit: 2},
		"no base":                     {files: in("lab", release), exit: 1},
		"declared as a cluster":       {files: in("base", release).With(declared), exit: 1},
		"a placeholder":               {files: in("base", ingress), note: true},
		"no known cluster":            {files: changes.Files{"base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": ingress}, exit: 1},
	} {
		got := run(t, filepath.Join(c.files.Write(t), "new"), []string{"."})
		noted := slices.ContainsFunc(got.Summary.Notes, func(note string) bool { return strings.Contains(note, "nothing applies: 1 (base)") })
		if got.exit != c.exit || noted != c.note || (len(got.Results) == 0) != (c.exit == 0) {
			t.Errorf("%s: want exit code %d and a note: %v, got %+v", name, c.exit, c.note, got)
		}
	}
}

func TestAnUnknownFieldOfAnUnusedBaseIsReportedOnRequest(t *testing.T) {
	in := func(folder string) changes.Files {
		return changes.Files{
			folder + "/kustomization.yaml": "resources: [a.yaml]", folder + "/a.yaml": changes.InWeb("Service", "a", "spec: {ports: [{port: 80<<|, prot: TCP>>}]}"),
			".git/HEAD": "ref: refs/heads/main\n",
		}
	}
	cluster := changes.Manifests(changes.Files{"apps/a.yaml": changes.InWeb("ConfigMap", "a", "")})
	unused := cluster.With(in("base/a"))
	for name, c := range map[string]struct {
		files changes.Files
		paths string
		left  bool
	}{
		"the whole repository":   {unused, ".", true},
		"its folder":             {unused, "base/a", false},
		"its file":               {unused, "base/a/a.yaml", false},
		"its folder with others": {unused, "base/a apps clusters", false},
		"an overlay":             {cluster.With(in("lab/a")), ".", false},
		"without an applier":     {in("base/a"), ".", false},
		"a base that is used":    {unused.With(changes.Files{"apps/kustomization.yaml": "resources: [a.yaml, ../base/a]"}), ".", false},
	} {
		got := run(t, filepath.Join(c.files.Write(t), "new"), strings.Fields(c.paths))
		noted := slices.ContainsFunc(got.Summary.Notes, func(note string) bool { return strings.Contains(note, "nothing applies: 1 (base/a)") })
		if reported := slices.ContainsFunc(got.Results, func(f result) bool { return f.Code == "FieldUnknown" }); reported == c.left || noted != c.left {
			t.Errorf("%s: want it left out: %v, got %+v", name, c.left, got)
		}
	}
	if out, _ := changes.Run(t, unused.Write(t), "validate"); !strings.Contains(out, "[FieldUnknown]") {
		t.Errorf("a change that adds the field gives:\n%s", out)
	}
}
