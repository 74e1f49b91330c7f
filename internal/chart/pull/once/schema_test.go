package once

import (
	"errors"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

func TestAPullReplacesAStoredSchema(t *testing.T) {
	const schema = `{"type": "object"}`
	s := &site{files: map[string][]byte{"/a%2Fb/schema.json": []byte(schema)}}
	address, online := s.serve(t)+"/schema.json", plainOptions(t)
	offline := online
	offline.Offline = true
	name := "schemas/" + pull.Digest([]byte(address)) + ".json"
	answers(online.Folder).write(name, []byte(`{"type": `))
	if _, err := New(offline).File(t.Context(), address, true); !errors.Is(err, chart.ErrNotCached) {
		t.Errorf("a truncated copy gives %v", err)
	}
	answers(online.Folder).write(name, []byte(`{"type": "array"}`))
	for _, options := range []Options{online, offline} {
		if text, err := New(options).File(t.Context(), address, true); string(text) != schema {
			t.Errorf("offline %t: got %s (%v)", options.Offline, text, err)
		}
	}
}
