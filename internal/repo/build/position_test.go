package build

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestTheTextOfAConfigMapHasItsOwnLine(t *testing.T) {
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": `
resources: [plain.yaml]
generatorOptions:
  disableNameSuffixHash: true
configMapGenerator:
  - name: generated
    files: [values.yaml, other=sub/my values.yaml]
    literals:
      - a=b
    envs: [settings.env]
secretGenerator:
  - name: secret
    files: [values.yaml]
patches:
  - patch: |-
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: plain}
      data:
        patched: |
          a: 1
`,
		"apps/plain.yaml": `
apiVersion: v1
kind: ConfigMap
metadata:
  name: plain
data:
  values.yaml: |
    a: 1
  folded: >-

    a
    b
  quoted: "a\nb"
  short: a
`,
		"apps/values.yaml":        "a: 1\nb: 2\n",
		"apps/sub/my values.yaml": "a: 1\n",
		"apps/settings.env":       "# comment\nA=1\nB=2\n",
	}, "apps")
	for _, c := range []struct {
		kind, name string
		path       values.Path
		want       Position
	}{
		{"ConfigMap", "plain", values.Path{"data", "values.yaml"}, Position{"apps/plain.yaml", 6, 3}},
		{"ConfigMap", "plain", values.Path{"data", "values.yaml", "a"}, Position{"apps/plain.yaml", 7, 5}},
		{"ConfigMap", "plain", values.Path{"data", "values.yaml", "absent"}, Position{"apps/plain.yaml", 6, 3}},
		{"ConfigMap", "plain", values.Path{"data", "folded"}, Position{"apps/plain.yaml", 8, 3}},
		{"ConfigMap", "plain", values.Path{"data", "quoted"}, Position{"apps/plain.yaml", 12, 3}},
		{"ConfigMap", "plain", values.Path{"data", "short"}, Position{"apps/plain.yaml", 13, 3}},
		{"ConfigMap", "plain", values.Path{"data", "patched"}, Position{"apps/kustomization.yaml", 19, 9}},
		{"ConfigMap", "generated", values.Path{"data", "values.yaml"}, Position{"apps/values.yaml", 1, 1}},
		{"ConfigMap", "generated", values.Path{"data", "values.yaml", "b"}, Position{"apps/values.yaml", 2, 1}},
		{"ConfigMap", "generated", values.Path{"data", "other"}, Position{"apps/sub/my values.yaml", 1, 1}},
		{"ConfigMap", "plain", values.Path{"data", "patched", "a"}, Position{"apps/kustomization.yaml", 20, 11}},
		{"ConfigMap", "generated", values.Path{"data", "a"}, Position{"apps/kustomization.yaml", 8, 9}},
		{"ConfigMap", "generated", values.Path{"data", "B"}, Position{"apps/settings.env", 3, 1}},
		{"ConfigMap", "generated", values.Path{"metadata", "name"}, Position{"apps/kustomization.yaml", 5, 5}},
		{"Secret", "secret", values.Path{"data", "values.yaml"}, Position{"apps/values.yaml", 1, 1}},
	} {
		if got, ok := named(t, result, c.kind, c.name).Position(c.path); !ok || got != c.want {
			t.Errorf("%s of %s %s is at %v, want %v", c.path, c.kind, c.name, got, c.want)
		}
	}
	if got := values.At(named(t, result, "ConfigMap", "generated").Object, "data", "values.yaml"); got != "a: 1\nb: 2\n" {
		t.Errorf("the text is %q", got)
	}
}

func TestTheListsOfABuiltInKindKeepTheirLines(t *testing.T) {
	const pod = `
apiVersion: v1
kind: Pod
metadata:
  name: pod
spec:
  containers:
    - name: a
      image: a:1
    - name: b
      image: b:1
`
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": "resources: [pod.yaml]\npatches: [{path: patch.yaml}]\n",
		"apps/pod.yaml":           pod,
		"apps/patch.yaml":         strings.NewReplacer("    - name: a\n      image: a:1\n", "", "b:1", "b:2").Replace(pod),
	}, "apps")
	got := named(t, result, "Pod", "pod")
	containers, _ := values.At(got.Object, "spec", "containers").([]any)
	for i, entry := range containers {
		container, _ := entry.(map[string]any)
		want := map[string]Position{
			"a": {File: "apps/pod.yaml", Line: 8, Column: 7}, "b": {File: "apps/patch.yaml", Line: 8, Column: 7},
		}[values.StringAt(container, "name")]
		if at, _ := got.Position(values.Path{"spec", "containers", index(i), "image"}); at != want {
			t.Errorf("the image of %v is at %v, want %v", container, at, want)
		}
	}
	if len(containers) != 2 {
		t.Errorf("containers: %v", containers)
	}
}

func TestWithoutAMarkedBuildTheFilesAreSearched(t *testing.T) {
	// The replacement splits a value, which a mark does not survive.
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": `
resources: [release.yaml]
patches: [{path: patch.yaml}]
replacements:
  - source: {kind: HelmRelease, fieldPath: spec.values.source, options: {delimiter: "/", index: 1}}
    targets:
      - select: {kind: HelmRelease}
        fieldPaths: [spec.values.target]
`,
		"apps/release.yaml": release + "    source: a/b\n    target: c\n    first: 1\n    both: 1\n",
		"apps/patch.yaml":   release + "    both: 2\n",
	}, "apps")
	web := named(t, result, "HelmRelease", "web")
	if got := values.At(web.Object, "spec", "values", "target"); got != "b" {
		t.Fatalf("target is %v", got)
	}
	for key, want := range map[string]Position{
		"first": {File: "apps/release.yaml", Line: 9, Column: 5},
		"both":  {File: "apps/patch.yaml", Line: 7, Column: 5},
	} {
		if got, ok := web.Position(values.Path{"spec", "values", key}); !ok || got != want {
			t.Errorf("%s is at %v, want %v", key, got, want)
		}
	}
}

func TestTheItemsOfAListKeepTheirLines(t *testing.T) {
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": "resources: [list.yaml]\nnamespace: web\n",
		"apps/list.yaml":          "apiVersion: v1\nkind: List\nitems:\n  -" + strings.ReplaceAll(release+"    a: 1", "\n", "\n    ")[4:] + "\n",
	}, "apps")
	web := named(t, result, "HelmRelease", "web")
	for path, want := range map[string]Position{
		"spec.values.a": {File: "apps/list.yaml", Line: 10, Column: 9}, "metadata.name": {File: "apps/list.yaml", Line: 7, Column: 7},
	} {
		if got, _ := web.Position(strings.Split(path, ".")); got != want {
			t.Errorf("%s is at %v, want %v", path, got, want)
		}
	}
}
