package build

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	overlaySeeds = flag.Uint64("overlay-seeds", 40, "how many seeded overlays have their positions compared")
	checkout     = flag.String("checkout", "", "path of a repository whose positions are compared too")
)

// The general way to find a field's source line is a second build with marked files.
// For a field that no patch sets, a shortcut avoids that build. Both must give the same position.
func TestShortcutForUnpatchedFieldsFindsTheSamePositionAsAMarkedBuild(t *testing.T) {
	answered := 0
	for seed := range *overlaySeeds {
		files := randomOverlay(t, rand.New(rand.NewPCG(seed, 0)))
		result := buildOf(t, files, "top")
		answered += comparePositions(t, fmt.Sprint("seed ", seed), result.Resources)
	}
	if want := 10 * int(*overlaySeeds); answered < want {
		t.Errorf("the shortcut found %d positions, want at least %d", answered, want)
	}

	if *checkout != "" {
		result, err := Build(t.Context(), os.DirFS(*checkout), []string{"."}, Options{})
		if err != nil {
			t.Fatalf("building the checkout: %v", err)
		}
		t.Logf("%d positions compared", comparePositions(t, *checkout, result.Resources))
	}
}

// comparePositions looks up each field, and a missing child of each, in both ways.
// It returns how many positions the shortcut found.
func comparePositions(t *testing.T, label string, resources []Resource) (answered int) {
	t.Helper()

	for _, item := range resources {
		if item.origins == nil || item.origins.build == nil {
			continue
		}

		values.Any(item.Object, nil, func(field values.Path, _ any) (stop bool) {
			for _, path := range []values.Path{field, append(slices.Clone(field), "missing")} {
				byShortcut := item.origins.unpatched(path)
				if byShortcut == nil {
					continue
				}
				answered++

				byMarks := item.origins.byMarks(path)
				if byMarks == nil || item.origins.marked == nil {
					continue
				}
				if got, want := byShortcut.position(), byMarks.position(); got != want {
					t.Errorf("%s: position of %s in %s = %v, want %v", label, path, item.name(), got, want)
					return true
				}
			}
			return false
		})
	}

	return answered
}

// randomOverlay returns two Widgets that the folder "base" patches, and then the folder "top".
func randomOverlay(t *testing.T, random *rand.Rand) map[string]string {
	t.Helper()

	files := map[string]string{
		"base/widgets.yaml": randomWidget(t, random, "one") + "---\n" + randomWidget(t, random, "two"),
	}
	addLayer := func(dir, resources string) {
		patch, entry := randomPatch(t, random)
		files[dir+"/patch.yaml"] = patch
		files[dir+"/kustomization.yaml"] = fmt.Sprintf("resources: [%s]\npatches: [%s]\n", resources, entry)
	}
	addLayer("base", "widgets.yaml")
	addLayer("top", "../base")

	return files
}

// randomPatch returns a merging, replacing or JSON patch, and its entry for the kustomization file.
func randomPatch(t *testing.T, random *rand.Rand) (patch, entry string) {
	t.Helper()

	patch = randomWidget(t, random, []string{"one", "two"}[random.IntN(2)])
	target := []string{"", "kind: Widget", "name: one", "name: t.*"}[random.IntN(4)]
	form := []string{"JSON", "replace", "merge", "merge"}[random.IntN(4)]
	if target == "" {
		return patch, "{path: patch.yaml}"
	}

	switch form {
	case "JSON":
		patch = fmt.Sprintf("- {op: add, path: /spec/%c, value: {a: z}}\n", 'a'+random.IntN(4))
	case "replace":
		patch = strings.Replace(patch, "spec:\n", "spec:\n  $patch: replace\n", 1)
	}

	return patch, "{path: patch.yaml, target: {" + target + "}}"
}

// randomWidget returns the manifest of a Widget with a random spec.
func randomWidget(t *testing.T, random *rand.Rand, name string) string {
	t.Helper()

	text, err := yaml.Marshal(map[string]any{
		"apiVersion": "example.com/v1",
		"kind":       "Widget",
		"metadata":   map[string]any{"name": name},
		"spec":       randomSpec(random, 2),
	})
	if err != nil {
		t.Fatalf("encoding a Widget: %v", err)
	}

	return string(text)
}

// randomSpec returns nested maps with the keys a to c, so that patches often overlap.
func randomSpec(random *rand.Rand, depth int) map[string]any {
	spec := map[string]any{}
	for range 1 + random.IntN(3) {
		key := string(rune('a' + random.IntN(3)))
		spec[key] = []any{"x", "y", nil, []any{"x", map[string]any{"a": "x"}}}[random.IntN(4)]
		if depth > 0 && random.IntN(2) == 0 {
			spec[key] = randomSpec(random, depth-1)
		}
	}
	return spec
}
