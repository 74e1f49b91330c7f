package build

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

func TestARepositoryCannotStopTheBuildOfTheRest(t *testing.T) {
	var text strings.Builder
	text.WriteString("a0: &a0 [x, x, x, x, x, x, x, x, x]\n")
	for i := range 9 {
		fmt.Fprintf(&text, "a%d: &a%d [*a%d, *a%d, *a%d, *a%d, *a%d, *a%d, *a%d, *a%d]\n", i+1, i+1, i, i, i, i, i, i, i, i)
	}
	bomb := text.String()
	doubling := map[string]string{"apps/0/kustomization.yaml": "resources: [../pod.yaml]\n", "apps/pod.yaml": "apiVersion: v1\nkind: Pod\nmetadata: {name: pod}\n"}
	for i := 1; i < 40; i++ {
		doubling[fmt.Sprintf("apps/%d/kustomization.yaml", i)] = fmt.Sprintf("resources: [../%d, ../b%d]\n", i-1, i-1)
		doubling[fmt.Sprintf("apps/b%d/kustomization.yaml", i-1)] = fmt.Sprintf("namePrefix: b-\nresources: [../%d]\n", i-1)
	}
	for name, files := range map[string]map[string]string{
		"a YAML bomb":                      {"apps/kustomization.yaml": "resources: [a.yaml]\n", "apps/a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n" + bomb},
		"a bomb in a kustomization":        {"apps/kustomization.yaml": bomb},
		"a bomb in a patch":                {"apps/kustomization.yaml": "patches:\n- patch: |\n    kind: A\n    " + strings.ReplaceAll(bomb, "\n", "\n    ") + "\n"},
		"an alias to itself":               {"apps/kustomization.yaml": "resources: [a.yaml]\n", "apps/a.yaml": "apiVersion: v1\nkind: A\nmetadata: {name: a}\na: &a [*a]\n"},
		"deep nesting":                     {"apps/kustomization.yaml": "resources: [a.yaml]\n", "apps/a.yaml": "apiVersion: v1\nkind: A\nmetadata: {name: a}\na: " + strings.Repeat("[", 5000) + strings.Repeat("]", 5000)},
		"folders that build on each other": {"apps/a/kustomization.yaml": "resources: [../b]\n", "apps/b/kustomization.yaml": "resources: [../a]\n"},
		"a folder that builds on itself":   {"apps/kustomization.yaml": "resources: [.]\n"},
		"a folder above":                   {"apps/a/kustomization.yaml": "resources: [..]\n", "apps/kustomization.yaml": "resources: [a]\n"},
		"files outside the repository":     {"apps/kustomization.yaml": "resources: [../../../etc/passwd, /etc/passwd]\nconfigMapGenerator: [{name: a, files: [/etc/passwd]}]\n"},
		"bases that double":                doubling,
		"a kustomization that is a list":   {"apps/kustomization.yaml": "[a]\n"},
		"wrong types":                      {"apps/kustomization.yaml": "resources: {a: b}\n"},
		"no metadata":                      {"apps/kustomization.yaml": "resources: [a.yaml]\n", "apps/a.yaml": "apiVersion: v1\nkind: A\n"},
		"metadata of another type":         {"apps/kustomization.yaml": "resources: [a.yaml]\nnamespace: a\n", "apps/a.yaml": "apiVersion: v1\nkind: A\nmetadata: [name]\n"},
		"a name that is a map":             {"apps/kustomization.yaml": "resources: [a.yaml]\n", "apps/a.yaml": "apiVersion: v1\nkind: A\nmetadata: {name: {a: b}}\n"},
		"a patch that is text":             {"apps/kustomization.yaml": "patches: [{patch: secret-word, target: {kind: A}}]\n"},
	} {
		t.Run(name, func(t *testing.T) {
			files["other/kustomization.yaml"] = "resources: [pod.yaml]\n"
			files["other/pod.yaml"] = "apiVersion: v1\nkind: Pod\nmetadata: {name: other}\n"
			result := buildOf(t, files, ".")
			named(t, result, "Pod", "other")
			if len(result.Skipped)+len(result.Problems) == 0 {
				t.Errorf("nothing is reported; resources %v", result.Resources)
			}
			for _, s := range result.Skipped {
				if strings.Contains(s.Reason, "secret-word") || strings.Contains(s.Reason, repositoryRoot) || strings.Contains(s.Reason, "\n") {
					t.Errorf("reason: %s", s.Reason)
				}
			}
		})
	}
}

func TestFluxKustomizationsMayLeadToEachOther(t *testing.T) {
	result := buildOf(t, map[string]string{
		"a/ks.yaml": strings.NewReplacer("name: apps", "name: a", "./apps", "./b").Replace(apps),
		"b/ks.yaml": strings.NewReplacer("name: apps", "name: b", "./apps", "./a").Replace(apps),
	}, ".")
	if len(result.Resources) != 2 {
		t.Errorf("%d resources, skipped %v", len(result.Resources), result.Skipped)
	}
}

func TestABuildStopsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Build(ctx, repositoryOf(map[string]string{"apps/kustomization.yaml": "namespace: a\n"}), []string{"apps"}, Options{})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

func TestAnAbsentFolderIsAnError(t *testing.T) {
	if _, err := Build(t.Context(), repositoryOf(nil), []string{"absent"}, Options{}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v", err)
	}
}

func FuzzNothingStopsABuild(f *testing.F) {
	f.Add("resources: [a.yaml]\nnamespace: b\n", base)
	f.Add("configMapGenerator: [{name: a, files: [a.yaml], literals: [a=b]}]\n", "a: &a [1]\nb: *a\n")
	f.Add("patches: [{path: a.yaml}]\nresources: [a.yaml]\n", "apiVersion: v1\nkind: List\nitems: [{kind: A, apiVersion: v1, metadata: {name: ${A}}}]\n")
	f.Fuzz(func(t *testing.T, kustomization, resource string) {
		result := buildOf(t, map[string]string{
			"clusters/a/apps.yaml":    apps + "  postBuild: {substitute: {A: '1'}}\n",
			"apps/kustomization.yaml": kustomization,
			"apps/a.yaml":             resource,
		}, ".")
		for _, r := range result.Resources {
			for _, path := range findStringPaths(r.Object, func(string) bool { return true }) {
				r.Position(path)
			}
		}
	})
}
