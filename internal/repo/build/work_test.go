package build

import (
	"strconv"
	"testing"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Kustomize is most of what a run costs, so the number of its builds shows a slowdown without a clock.
func TestKustomizeRunsOnlyForWhatIsNotCached(t *testing.T) {
	const appCount = 6
	files := repositoryWithOverlays(appCount)
	store := &storeInMemory{}

	// The steps share the files and the store.
	steps := []struct {
		name        string
		editOverlay bool
		positionsOf []values.Path
		wantBuilds  int64
	}{
		{
			name:       "a first run builds the root and every overlay",
			wantBuilds: 1 + 2*appCount,
		},
		{name: "a second run builds nothing"},
		{
			name:        "the position of an unpatched field needs no build",
			positionsOf: []values.Path{nil, {"spec", "chart"}, {"spec", "values", "hosts", "1", "name"}},
		},
		{
			name:        "the position of a patched field needs a build of each overlay",
			positionsOf: []values.Path{{"spec", "values", "replicas"}},
			wantBuilds:  2 * appCount,
		},
		{
			name:        "an edit builds only its overlay",
			editOverlay: true,
			wantBuilds:  1,
		},
	}
	for _, step := range steps {
		if step.editOverlay {
			editOneOverlay(files)
		}
		options := optionsWithStore(files, store)

		result, err := Build(t.Context(), repositoryOf(files), []string{"."}, options)
		if err != nil {
			t.Fatalf("%s: Build() error = %v", step.name, err)
		}
		if got, want := len(result.Resources), 3*appCount; got != want {
			t.Fatalf("%s: %d resources, want %d; %v %v", step.name, got, want, result.Skipped, result.Problems)
		}
		for _, found := range result.Resources {
			for _, field := range step.positionsOf {
				found.Position(field)
			}
		}

		if got := options.Cache.runs.Load(); got != step.wantBuilds {
			t.Errorf("%s: builds = %d, want %d", step.name, got, step.wantBuilds)
		}
	}
}

// Building ahead lets overlays run in parallel, but prepares each twice. That does not pay if most are cached.
func TestOverlaysAreBuiltAheadOnlyWithAColdCache(t *testing.T) {
	files := repositoryWithOverlays(6)
	store := &storeInMemory{}
	buildsAhead := func() bool {
		builder := newRun(repositoryOf(files), optionsWithStore(files, store))
		if _, err := builder.build(t.Context(), []string{"."}); err != nil {
			t.Fatalf("build() error = %v", err)
		}
		return builder.ahead.kustomizeRuns > 0
	}

	if !buildsAhead() {
		t.Error("a first run builds nothing ahead, want it to")
	}

	editOneOverlay(files)
	if buildsAhead() {
		t.Error("a run after one edit builds ahead, want it not to")
	}
}

func TestFileThatIsEqualInTwoRevisionsIsParsedOnce(t *testing.T) {
	cache := &Cache{}

	parses := 0
	for range 2 {
		unchanged := &file{text: []byte("kind: Secret\n"), cache: cache}
		unchanged.holds("no Secret", func([]*nodes.Node) bool {
			parses++
			return false
		})
	}

	if parses != 1 {
		t.Errorf("parses = %d, want 1", parses)
	}
}

// Marks record where each field of a patch was written. They are needed only to find a position.
func TestOptionalPatchIsMarkedOnDemandAndOnlyOnce(t *testing.T) {
	markings := 0
	patch := copied{
		text: []byte("kind: A\n---\nkind: B\n"),
		marked: func() []byte {
			markings++
			return []byte("kind: A\nmark: a\n---\nkind: B\nmark: b\n")
		},
	}
	overlay := &folder{copied: map[string]copied{"patch": patch}}

	parts := overlay.makePatchOptional(types.Patch{Path: "patch"}, func(string) bool { return true })

	if len(parts) != 2 {
		t.Fatalf("makePatchOptional() = %v, want a patch for each of the 2 documents", parts)
	}
	if markings != 0 {
		t.Errorf("markings before any request = %d, want 0", markings)
	}

	for i, want := range []string{"kind: A\nmark: a\n", "kind: B\nmark: b\n"} {
		if got := string(overlay.copied[parts[i].Path].marked()); got != want {
			t.Errorf("marked patch = %q, want %q", got, want)
		}
	}
	if markings != 1 {
		t.Errorf("markings after both requests = %d, want 1", markings)
	}
}

// repositoryWithOverlays has two overlays for each app, which patch spec.values.replicas of a HelmRelease.
// A Flux Kustomization applies one of the two, and a root overlay lists those Kustomizations.
func repositoryWithOverlays(appCount int) map[string]string {
	const overlay = "resources: [../../base]\npatches: [{path: ../../base/patch.yaml}]\n"
	files := map[string]string{
		"base/kustomization.yaml": "resources: [web.yaml]\n",
		"base/web.yaml":           base,
		"base/patch.yaml":         release + "    replicas: 2\n",
		"flux/kustomization.yaml": "resources: [apps.yaml]\nnamespace: flux-system\n",
	}
	for i := range appCount {
		app := "app" + strconv.Itoa(i)
		files["applied/"+app+"/kustomization.yaml"] = overlay
		files["unapplied/"+app+"/kustomization.yaml"] = overlay
		files["flux/apps.yaml"] += "\n---" + fluxKustomizationOf(app, "./applied/"+app)
		files["flux/apps.yaml"] += "  targetNamespace: " + app + "\n"
	}

	return files
}

// editOneOverlay changes the first app of repositoryWithOverlays.
func editOneOverlay(files map[string]string) {
	files["applied/app0/kustomization.yaml"] += "commonAnnotations: {a: b}\n"
}

// optionsWithStore returns the options of a new run, which shares only the store with earlier runs.
func optionsWithStore(files map[string]string, store *storeInMemory) Options {
	options := optionsOf(files)
	options.Cache = &Cache{Memo: memo.New(store, "")}

	return options
}

// storeInMemory stands in for the cache on disk.
type storeInMemory struct{ memo.Map[string, []byte] }

func (s *storeInMemory) Get(key []byte) ([]byte, bool) { return s.Load(string(key)) }
func (s *storeInMemory) Put(key, value []byte) {
	s.Map.Get(string(key), func() []byte { return value })
}
