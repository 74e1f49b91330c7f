package cli_test

import (
	"fmt"
	"strings"
	"testing"
)

// Each build and each render is stored, so the writes to the cache show a slowdown without a clock.
// A first run may grow with the repository. A comparison after the same edit must not.
func TestAWarmComparisonBuildsAndRendersOnlyWhatChanged(t *testing.T) {
	const fewPairs, manyPairs = 2, 8
	const maxWritesPerPair = 3 // For one release and one overlay.

	smallRepo := countCacheWrites(t, fewPairs)
	largeRepo := countCacheWrites(t, manyPairs)

	const maxExtraWrites = maxWritesPerPair * (manyPairs - fewPairs)
	if got := largeRepo.firstRun - smallRepo.firstRun; got == 0 || got > maxExtraWrites {
		t.Errorf("a first run stores %d more results in the larger repository, want 1 to %d", got, maxExtraWrites)
	}
	if largeRepo.comparison != smallRepo.comparison {
		t.Errorf(
			"the comparison stores %d results, want %d as in the smaller one",
			largeRepo.comparison,
			smallRepo.comparison,
		)
	}
	if largeRepo.comparedReleases != 1 {
		t.Errorf("the comparison stores %d releases, want only the edited one", largeRepo.comparedReleases)
	}
}

// applicationsWithOverlays has some Applications that each install a chart, and as many that each build an overlay.
func applicationsWithOverlays(count int) repoFiles {
	const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s, namespace: argocd}
spec:
  project: default
  source: {repoURL: 'https://git.example.com/fleet', path: overlays/%[1]s}
  destination: {name: in-cluster, namespace: %[1]s}`
	files := webChart()
	files["common/kustomization.yaml"] = "resources: [settings.yaml]"
	files["common/settings.yaml"] = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}"
	for i := range count {
		release, overlay := fmt.Sprint("release", i), fmt.Sprint("overlay", i)
		files[release+".yaml"] = argoApp{name: release, helm: "{valuesObject: {replicas: 2}}"}.yaml()
		files[overlay+".yaml"] = fmt.Sprintf(application, overlay)
		files["overlays/"+overlay+"/kustomization.yaml"] = "resources: [../../common]\ncommonAnnotations: {team: a}"
	}

	return files
}

// cacheWrites counts the results that two runs store.
type cacheWrites struct{ firstRun, comparison, comparedReleases int64 }

// countCacheWrites validates a repository, edits one release and one overlay, and validates that change.
func countCacheWrites(t *testing.T, pairs int) cacheWrites {
	t.Helper()

	cache, files := &countingCache{}, applicationsWithOverlays(pairs)
	cache.expectSuccess(t, files, "validate .")
	firstRun := cache.writes.Load()

	files = files.with(files.inFolder("../base"))
	files["release0.yaml"] = strings.Replace(files["release0.yaml"], "replicas: 2", "replicas: 3", 1)
	files["overlays/overlay0/kustomization.yaml"] = "resources: [../../common]\ncommonAnnotations: {team: b}"
	cache.expectSuccess(t, files, "validate --base ../base .")

	return cacheWrites{
		firstRun:         firstRun,
		comparison:       cache.writes.Load(),
		comparedReleases: cache.releaseWrites.Load(),
	}
}
