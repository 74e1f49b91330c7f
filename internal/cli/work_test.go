package cli_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

// applicationsWithOverlays has some Applications that each install a chart, and as many that each build an overlay.
func applicationsWithOverlays(count int) tree {
	const application = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: %[1]s, namespace: argocd}\n" +
		"spec: {project: default, source: {repoURL: 'https://git.example.com/fleet', path: overlays/%[1]s}, destination: {name: in-cluster, namespace: %[1]s}}"
	files := webChart()
	files["common/kustomization.yaml"] = "resources: [settings.yaml]"
	files["common/settings.yaml"] = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}"
	for i := range count {
		release, overlay := fmt.Sprint("release", i), fmt.Sprint("overlay", i)
		files[release+".yaml"] = argoApp(release, "web", "{valuesObject: {replicas: 2}}")
		files[overlay+".yaml"] = fmt.Sprintf(application, overlay)
		files["overlays/"+overlay+"/kustomization.yaml"] = "resources: [../../common]\ncommonAnnotations: {team: a}"
	}
	return files
}

// Each build and each render is stored, so the writes to the cache show a slowdown without a clock.
func TestAWarmComparisonBuildsAndRendersOnlyWhatChanged(t *testing.T) {
	work := func(count int) (first, writes, releases int64) {
		store, files := &countingStore{}, applicationsWithOverlays(count)
		store.run(t, files, "validate .")
		first = store.puts.Load()
		for name, text := range maps.Clone(files) {
			files["../base/"+name] = text
		}
		files["release0.yaml"] = strings.Replace(files["release0.yaml"], "replicas: 2", "replicas: 3", 1)
		files["overlays/overlay0/kustomization.yaml"] = "resources: [../../common]\ncommonAnnotations: {team: b}"
		if out := store.run(t, files, "validate --base ../base ."); !strings.HasSuffix(out, "exit 0") {
			t.Fatal(out)
		}
		return first, store.puts.Load(), store.releases.Load()
	}
	const few, many = 2, 8
	firstOfFew, writesOfFew, _ := work(few)
	first, writes, releases := work(many)
	if got, most := first-firstOfFew, int64(3*(many-few)); got == 0 || got > most {
		t.Errorf("a first run stores %d results for the further releases and overlays, want at most %d", got, most)
	}
	if writes != writesOfFew || releases != 1 {
		t.Errorf("the comparison stores %d results, %d of them releases; want %d as in a smaller repository, and one release", writes, releases, writesOfFew)
	}
}
