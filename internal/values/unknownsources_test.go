package values_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestUnknownSourceCanSet(t *testing.T) {
	inline := values.Tree(values.FreeForm, "spec.values", map[string]any{
		"db": map[string]any{"host": "db"}, "hosts": []any{"a"}, "cache": nil,
	})
	file := values.UnknownSource{Overrides: []values.Layer{inline}}
	single := values.UnknownSource{Path: values.Path{"db", "port"}}

	for path, want := range map[string]struct{ file, single bool }{
		"db":         {true, true},
		"db.host":    {false, false},
		"db.port":    {true, true},
		"*.port":     {true, true},
		"hosts.1":    {false, false},
		"cache.size": {false, false},
		"other":      {true, false},
	} {
		keys := strings.Split(path, ".")
		if got := file.CanSet(keys); got != want.file {
			t.Errorf("a file can set %s: %v, want %v", path, got, want.file)
		}

		if got := single.CanSet(keys); got != want.single {
			t.Errorf("the target path db.port can set %s: %v, want %v", path, got, want.single)
		}
	}
}
