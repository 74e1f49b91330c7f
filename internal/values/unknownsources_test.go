package values_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// An unknown source supplies values that the checker cannot read, such as a Secret in a HelmRelease's valuesFrom.
func TestAnUnknownSourceCanSetOnlyWhatItTargetsAndNothingOverrides(t *testing.T) {
	inlineValues := values.Tree(values.FreeForm, "spec.values", map[string]any{
		"db":    map[string]any{"host": "db"},
		"hosts": []any{"a"},
		"cache": nil,
	})
	wholeFile := values.UnknownSource{Overrides: []values.Layer{inlineValues}}
	portOnly := values.UnknownSource{Path: values.Path{"db", "port"}}

	tests := []struct {
		name          string
		path          values.Path
		wantWholeFile bool
		wantPortOnly  bool
	}{
		{
			name:          "both can set the port",
			path:          values.Path{"db", "port"},
			wantWholeFile: true,
			wantPortOnly:  true,
		},
		{
			name:          "both can set the map above the port",
			path:          values.Path{"db"},
			wantWholeFile: true,
			wantPortOnly:  true,
		},
		{
			name:          "both can set a wildcard that matches the port",
			path:          values.Path{"*", "port"},
			wantWholeFile: true,
			wantPortOnly:  true,
		},
		{
			name:          "only the file can set an unrelated key",
			path:          values.Path{"other"},
			wantWholeFile: true,
		},
		{
			name: "neither can set an inline value",
			path: values.Path{"db", "host"},
		},
		{
			name: "neither can add to an inline list",
			path: values.Path{"hosts", "1"},
		},
		{
			name: "neither can set a key below an inline null",
			path: values.Path{"cache", "size"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := wholeFile.CanSet(tt.path); got != tt.wantWholeFile {
				t.Errorf("a whole file: CanSet(%s) = %t, want %t", tt.path, got, tt.wantWholeFile)
			}
			if got := portOnly.CanSet(tt.path); got != tt.wantPortOnly {
				t.Errorf("a source for db.port: CanSet(%s) = %t, want %t", tt.path, got, tt.wantPortOnly)
			}
		})
	}
}
