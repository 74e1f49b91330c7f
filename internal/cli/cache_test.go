package cli_test

import (
	"encoding/base64"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/lint/diskcache"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// Two overlays repeat the release b, so there are still three distinct releases. Each one that is checked is stored.
// The counters of the cache start at zero for each run.
func TestTheCacheChecksOnlyWhatChanged(t *testing.T) {
	cache, files := &countingCache{}, threeReleases()
	for _, cluster := range []string{"east", "west"} {
		files[cluster+"/kustomization.yaml"] = "resources: [b.yaml]"
		files[cluster+"/b.yaml"] = files["b.yaml"]
	}

	cache.expectSuccess(t, files, "validate .")
	if got := cache.releaseWrites.Load(); got != 3 {
		t.Errorf("the first run stores %d releases, want 3", got)
	}

	cache.expectSuccess(t, files, "validate .")
	if got := cache.reads.Load(); got != 1 {
		t.Errorf("an unchanged run reads %d entries, want only the last output", got)
	}
	if got := cache.writes.Load(); got != 0 {
		t.Errorf("an unchanged run writes %d entries, want none", got)
	}

	files["shared.txt"] = "replicas: 3" // Only the release a reads this file.
	cache.expectSuccess(t, files, "validate .")
	if got := cache.releaseWrites.Load(); got != 1 {
		t.Errorf("a run after one edit stores %d releases, want 1", got)
	}
}

// The secret is neither in the files of the cache, nor in an entry that someone without the secret can open.
// An entry can be opened only with its key, which is derived from the inputs.
func TestTheCacheStoresNoSecretValue(t *testing.T) {
	const secret = "hunter2"
	files := threeReleases()
	// Put the secret into the values of the release db (after its port), a rendered ConfigMap, a chart and a
	// generator.
	files["secret.yaml"] = strings.Replace(files["secret.yaml"], "5432", "5432\n\n  owner: "+secret, 1)
	files["../remote/templates/owner.yaml"] = "{apiVersion: v1, kind: ConfigMap, metadata: {name: owner}, " +
		"data: {k: {{ .Values.owner }}}}"
	files["web/templates/secret.yaml"] = "{apiVersion: v1, kind: Secret, metadata: {name: {{ .Release.Name }}}, " +
		"stringData: {k: " + secret + "}}"
	files["overlay/kustomization.yaml"] = "secretGenerator: [{name: made, literals: [k=" + secret + "]}]"

	// Fill a cache on disk.
	ownersCache := &countingCache{}
	ownersCache.expectSuccess(t, files, "validate .")
	if ownersCache.releaseWrites.Load() == 0 {
		t.Fatal("no release is stored")
	}

	disk := &diskcache.Store{Dir: t.TempDir(), MaxBytes: 1 << 24, Now: time.Now()}
	for key, value := range ownersCache.entries.Range {
		disk.Put([]byte(key.(string)), value.([]byte))
	}

	// Open it with the keys of a run that has everything but the secret.
	guessersCache := &countingCache{}
	for name, text := range files {
		files[name] = strings.ReplaceAll(text, secret, "guessed")
	}

	guessersCache.run(t, files, "validate .")
	var readable [][]byte
	for key := range guessersCache.entries.Range {
		if value, found := disk.Get([]byte(key.(string))); found {
			readable = append(readable, value)
		}
	}

	// Neither those entries nor the raw files have the secret.
	stored, err := filepath.Glob(filepath.Join(disk.Dir, "*"))
	noError(t, err)
	if len(readable) == 0 || len(stored) == 0 {
		t.Fatalf("%d of %d entries can be opened, want some", len(readable), len(stored))
	}

	for _, file := range stored {
		readable = append(readable, []byte(testfile.Text(t, file)))
	}

	for _, value := range readable {
		expectOmits(t, string(value), secret, base64.StdEncoding.EncodeToString([]byte(secret)))
	}
}
