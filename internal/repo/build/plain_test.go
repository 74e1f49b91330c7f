package build

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Folders that only list resources are read on a fast path, without running Kustomize.
func TestFoldersWithoutTransformersGiveWhatKustomizeGives(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	sameObject := func(got built, want resource) bool { return reflect.DeepEqual(got.object, want.object) }

	compared := 0
	for range 300 {
		files := randomPlainFolders(random)
		builder := newRun(repositoryOf(files), Options{})
		folders, _ := builder.closure(builder.folder("a"))

		got, tookFastPath := builder.untransformed(folders)
		if !tookFastPath {
			continue
		}
		compared++

		want, err := copiedBuild(folders[0], folders, func(c copied) []byte { return c.text })
		if err != nil {
			t.Fatalf("the fast path accepts %q, but Kustomize fails: %v", files, err)
		}
		if !slices.EqualFunc(got, want, sameObject) {
			t.Fatalf("objects of %q:\ngot  %v\nwant %v", files, got, want)
		}
	}

	if compared < 50 {
		t.Errorf("%d inputs took the fast path, want at least 50", compared)
	}
}

func TestMapWithTooManyKeysSkipsTheBuildAndNamesTheLimit(t *testing.T) {
	var helmValues strings.Builder
	for i := range maxKeys + 1 {
		fmt.Fprintf(&helmValues, "    k%d: 1\n", i)
	}
	files := map[string]string{
		"a/kustomization.yaml": "resources: [a.yaml]",
		"a/a.yaml":             release + helmValues.String(),
	}

	result := buildOf(t, files, ".")

	if len(result.Problems) > 0 {
		t.Errorf("Problems = %v, want none", result.Problems)
	}
	if len(result.Skipped) != 1 {
		t.Fatalf("Skipped = %v, want one build", result.Skipped)
	}
	if got, want := result.Skipped[0].Reason, "limit of 10000 keys"; !strings.Contains(got, want) {
		t.Errorf("reason = %q, want it to contain %q", got, want)
	}
}

// randomPlainFolders returns a folder "a" that includes a folder "b". Their objects may collide.
func randomPlainFolders(random *rand.Rand) map[string]string {
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	document := func() string {
		kind := pick("ConfigMap", "Namespace", "Pod")
		name := pick("a", "b", "c")
		metadata := pick("", "  namespace: default\n", "  namespace: x\n", "  labels: {}\n", "  labels: {a: 1}\n")
		annotations := pick(
			"",
			"",
			"  annotations:\n",
			"  annotations: {a: 1, b: true, c: null}\n",
			"  annotations: {config.kubernetes.io/local-config: 'true'}\n",
		)
		body := pick(
			"",
			"data: {a: yes, b: 010, c: 1e3, d: 2001-01-01, e: ~}\n",
			"x: &x {a: 1}\nz: {<<: *x}\n",
			"data:\n  a: |\n    b\n",
			"data: {22: a}\n",
		)

		return "apiVersion: v1\nkind: " + kind + "\nmetadata:\n  name: " + name + "\n" + metadata + annotations + body
	}

	return map[string]string{
		"a/kustomization.yaml": "resources: " + pick("[../b, a.yaml]", "[a.yaml, ../b]", "[../b]", "[../b, ../b]"),
		"a/a.yaml":             document(),
		"b/kustomization.yaml": "resources: [b.yaml]",
		"b/b.yaml":             document() + pick("", "---\n", "---\n"+document()),
	}
}
