package once

import (
	"errors"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

func TestATruncatedSchemaInTheCacheCountsAsMissing(t *testing.T) {
	address := serveSchema(t, `{"type": "object"}`)
	options := plainOptions(t)
	options.Offline = true
	cacheSchema(options, address, `{"type": `)

	_, err := New(options).File(t.Context(), address, true)

	if !errors.Is(err, chart.ErrNotCached) {
		t.Errorf("File() error = %v, want %v", err, chart.ErrNotCached)
	}
}

func TestAPullReplacesAStoredSchema(t *testing.T) {
	const published = `{"type": "object"}`
	address := serveSchema(t, published)
	options := plainOptions(t)
	cacheSchema(options, address, `{"type": "array"}`)

	// The offline run reads what the online run has left in the cache.
	for _, offline := range []bool{false, true} {
		options.Offline = offline

		got, err := New(options).File(t.Context(), address, true)
		if err != nil {
			t.Fatalf("offline %t: File() error = %v", offline, err)
		}
		if string(got) != published {
			t.Errorf("offline %t: File() = %s, want %s", offline, got, published)
		}
	}
}

// serveSchema returns the URL of a schema on a local server.
func serveSchema(t *testing.T, schema string) string {
	t.Helper()
	s := &site{files: map[string][]byte{"/a%2Fb/schema.json": []byte(schema)}}
	return s.serve(t) + "/schema.json"
}

// cacheSchema stores a text as if an earlier run had downloaded it from the address.
func cacheSchema(options Options, address, text string) {
	name := "schemas/" + pull.Digest([]byte(address)) + ".json"
	answers(options.Folder).write(name, []byte(text))
}
