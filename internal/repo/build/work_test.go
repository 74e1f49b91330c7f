package build

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	overlaySeeds = flag.Uint64("overlay-seeds", 40, "how many seeded overlays have their positions compared")
	checkout     = flag.String("checkout", "", "path of a repository whose positions are compared too")
)

// fleet has one root overlay, and some Flux Kustomizations that each edit an overlay of their own.
func fleet(count int) map[string]string {
	files := map[string]string{
		"base/kustomization.yaml": "resources: [web.yaml]\n", "base/web.yaml": base,
		"base/patch.yaml": release + "    replicas: 2\n",
	}
	for i := range count {
		for _, dir := range []string{"applied", "unapplied"} {
			files[dir+"/app"+index(i)+"/kustomization.yaml"] = "resources: [../../base]\npatches: [{path: ../../base/patch.yaml}]\n"
		}
		files["flux/apps.yaml"] += "\n---" + strings.NewReplacer("name: apps", "name: app"+index(i), "./apps", "./applied/app"+index(i)).Replace(apps) +
			"  targetNamespace: app" + index(i) + "\n"
	}
	files["flux/kustomization.yaml"] = "resources: [apps.yaml]\nnamespace: flux-system\n"
	return files
}

type storeInMemory struct{ memo.Map[string, []byte] }

func (s *storeInMemory) Get(key []byte) ([]byte, bool) { return s.Load(string(key)) }
func (s *storeInMemory) Put(key, value []byte) {
	s.Map.Get(string(key), func() []byte { return value })
}

// Kustomize is most of what a run costs, so the number of its builds shows a slowdown without a clock.
func TestBuildsOfOneRun(t *testing.T) {
	const count = 6
	files, store := fleet(count), &storeInMemory{}
	builds := func(fields ...values.Path) int64 {
		options := optionsOf(files)
		options.Cache = &Cache{Memo: memo.New(store, "")}
		result, err := Build(t.Context(), repositoryOf(files), []string{"."}, options)
		if err != nil || len(result.Resources) != 3*count {
			t.Fatalf("%d resources, %v, skipped %v, problems %v", len(result.Resources), err, result.Skipped, result.Problems)
		}
		for _, r := range result.Resources {
			for _, field := range fields {
				r.Position(field)
			}
		}
		return options.Cache.runs.Load()
	}
	want := func(what string, got, want int64) {
		t.Helper()
		if got != want {
			t.Errorf("%s takes %d builds, want %d", what, got, want)
		}
	}
	want("a first run", builds(), 2*count+1)
	want("a second run", builds(), 0)
	want("the position of what no patch sets", builds(nil, values.Path{"spec", "chart"}, values.Path{"spec", "values", "hosts", "1", "name"}), 0)
	want("the position of a patched value", builds(values.Path{"spec", "values", "replicas"}), 2*count)
	files["applied/app0/kustomization.yaml"] += "commonAnnotations: {a: b}\n"
	want("a changed overlay", builds(), 1)
}

func TestAnEditOfOneOverlayPreparesNoOtherTwice(t *testing.T) {
	files, store := fleet(6), &storeInMemory{}
	guesses := func() bool {
		options := optionsOf(files)
		options.Cache = &Cache{Memo: memo.New(store, "")}
		r := newRun(repositoryOf(files), options)
		if _, err := r.build(t.Context(), []string{"."}); err != nil {
			t.Fatal(err)
		}
		return r.ahead.kustomizeRuns > 0
	}
	if !guesses() {
		t.Error("a first run builds one overlay after the other")
	}
	files["applied/app0/kustomization.yaml"] += "commonAnnotations: {a: b}\n"
	if guesses() {
		t.Error("a run after one edit builds ahead")
	}
}

func TestTheSecondRevisionParsesNoUnchangedFile(t *testing.T) {
	cache, parsed := &Cache{}, 0
	for range 2 {
		f := &file{text: []byte("kind: Secret\n"), cache: cache}
		f.holds("no Secret", func([]*nodes.Node) bool { parsed++; return false })
	}
	if parsed != 1 {
		t.Errorf("the file is parsed %d times", parsed)
	}
}

func TestAnOptionalPatchGetsMarksOnlyForAPosition(t *testing.T) {
	marked := 0
	f := &folder{copied: map[string]copied{"patch": {text: []byte("kind: A\n---\nkind: B\n"), marked: func() []byte {
		marked++
		return []byte("kind: A\nmark: a\n---\nkind: B\nmark: b\n")
	}}}}
	parts := f.makePatchOptional(types.Patch{Path: "patch"}, func(string) bool { return true })
	if len(parts) != 2 || marked != 0 {
		t.Fatalf("%d patches, marked %d times", len(parts), marked)
	}
	if got := string(f.copied[parts[0].Path].marked()) + string(f.copied[parts[1].Path].marked()); got != "kind: A\nmark: a\nkind: B\nmark: b\n" || marked != 1 {
		t.Errorf("marked %d times:\n%s", marked, got)
	}
}

func TestABuildWithItsOwnSchemaChangesNoOther(t *testing.T) {
	const widget = "apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: w}\nitems: [{name: %s}]\n"
	files := map[string]string{
		"widget.yaml": fmt.Sprintf(widget, "a"), "patch.yaml": fmt.Sprintf(widget, "b"),
		"schema.json": `{"definitions": {"w": {"type": "object", "x-kubernetes-group-version-kind": [{"group": "example.com", "version": "v1", "kind": "Widget"}],
			"properties": {"items": {"type": "array", "items": {"type": "object"}, "x-kubernetes-patch-merge-key": "name", "x-kubernetes-patch-strategy": "merge"}}}}}`,
	}
	for i := range 6 {
		files["app"+index(i)+"/kustomization.yaml"] = "resources: [../widget.yaml]\npatches: [{path: ../patch.yaml}]\n"
	}
	files["app3/kustomization.yaml"] += "openapi: {path: ../schema.json}\n"
	got := map[string]int{}
	for _, r := range buildOf(t, files, ".").Resources {
		got[r.BuiltBy] = len(values.MapsAt(r.Object, "items"))
	}
	if want := map[string]int{"app0": 1, "app1": 1, "app2": 1, "app3": 2, "app4": 1, "app5": 1}; !reflect.DeepEqual(got, want) {
		t.Errorf("the lists have %v items, want %v", got, want)
	}
}

func TestAnEnvFileThatIsNotUTF8IsNotQuoted(t *testing.T) {
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": "secretGenerator: [{name: s, envs: [s.env]}]\n", "apps/s.env": "PASSWORD=hunter\xe9two\n",
	}, "apps")
	if said := fmt.Sprint(result.Skipped, result.Problems); !strings.Contains(said, "not UTF-8") || strings.Contains(said, "hunter") {
		t.Errorf("the build says %s", said)
	}
}

func randomSpec(r *rand.Rand, depth int) map[string]any {
	out := map[string]any{}
	for range 1 + r.IntN(3) {
		key := string(rune('a' + r.IntN(3)))
		out[key] = []any{"x", "y", nil, []any{"x", map[string]any{"a": "x"}}}[r.IntN(4)]
		if depth > 0 && r.IntN(2) == 0 {
			out[key] = randomSpec(r, depth-1)
		}
	}
	return out
}

// randomOverlay has two resources below two layers of patches of each form.
func randomOverlay(r *rand.Rand) map[string]string {
	document := func(name string) string {
		text, _ := yaml.Marshal(map[string]any{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": map[string]any{"name": name}, "spec": randomSpec(r, 2)})
		return string(text)
	}
	files := map[string]string{"base/widgets.yaml": document("one") + "---\n" + document("two")}
	for _, layer := range [][2]string{{"base", "widgets.yaml"}, {"top", "../base"}} {
		patch, target := document([]string{"one", "two"}[r.IntN(2)]), []string{"", "kind: Widget", "name: one", "name: t.*"}[r.IntN(4)]
		switch form := r.IntN(4); {
		case target == "":
		case form == 0:
			patch = fmt.Sprintf("- {op: add, path: /spec/%c, value: {a: z}}\n", 'a'+r.IntN(4))
		case form == 1:
			patch = strings.Replace(patch, "spec:\n", "spec:\n  $patch: replace\n", 1)
		}
		if target != "" {
			target = ", target: {" + target + "}"
		}
		files[layer[0]+"/patch.yaml"] = patch
		files[layer[0]+"/kustomization.yaml"] = fmt.Sprintf("resources: [%s]\npatches: [{path: patch.yaml%s}]\n", layer[1], target)
	}
	return files
}

// comparePositions asks for each field of some resources and for a missing one in each map, and counts the answers of the shortcut.
func comparePositions(t *testing.T, what string, resources []Resource) (answered int) {
	t.Helper()
	for _, r := range resources {
		if r.origins == nil || r.origins.build == nil {
			continue
		}
		values.Any(r.Object, nil, func(at values.Path, _ any) bool {
			for _, path := range []values.Path{at, append(at[:len(at):len(at)], "missing")} {
				got := r.origins.unpatched(path)
				if got == nil {
					continue
				}
				answered++
				if want := r.origins.byMarks(path); want != nil && r.origins.marked != nil && got.position() != want.position() {
					t.Errorf("%s: %s of %s is at %v, and by marks at %v", what, path, r.name(), got.position(), want.position())
					return true
				}
			}
			return false
		})
	}
	return answered
}

func TestTheShortcutFindsThePositionThatMarksDo(t *testing.T) {
	answered := 0
	for seed := range *overlaySeeds {
		files := randomOverlay(rand.New(rand.NewPCG(seed, 0)))
		answered += comparePositions(t, fmt.Sprint("seed ", seed), buildOf(t, files, "top").Resources)
	}
	if answered < 10*int(*overlaySeeds) {
		t.Errorf("the shortcut answered only %d times", answered)
	}
	if *checkout != "" {
		result, err := Build(t.Context(), os.DirFS(*checkout), []string{"."}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%d positions compared", comparePositions(t, *checkout, result.Resources))
	}
}
