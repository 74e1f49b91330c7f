package chartcheck

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestRemovalNoticesInAChartsNotesAreReportedAtTheWrittenKey(t *testing.T) {
	release := releaseWithValues(map[string]any{
		"auth":       map[string]any{"old": "x", "new": "y", "off": false, "list": []any{"a"}},
		"legacy":     true,
		"edge-proxy": map[string]any{"enabled": true},
	})

	tests := []struct {
		name       string
		notes      string
		wantFields []string
	}{
		{
			name:       "reports a renamed key, and not its successor",
			notes:      "\n=== NOTICE\nauth:\n  The key `auth.old` has been renamed.\n  Use `auth.new`.",
			wantFields: []string{"values.auth.old"},
		},
		{
			name:       "reports a key written with .Values",
			notes:      "Hello\n\nWARNING: .Values.auth.old is deprecated\n\nBye",
			wantFields: []string{"values.auth.old"},
		},
		{
			name:       "reports a list for a key of its items",
			notes:      "`auth.list[].size` has been deprecated and is planned for removal",
			wantFields: []string{"values.auth.list"},
		},
		{
			name:       "reports a quoted top-level key",
			notes:      "The 'legacy' option will be removed",
			wantFields: []string{"values.legacy"},
		},
		{
			name:       "reports the switch of a component that is named in words",
			notes:      "=== CRITICAL\nThe bundled Edge Proxy will be removed in 2.0.\n=== NOTICE\nHi",
			wantFields: []string{"values.edge-proxy.enabled"},
		},
		{
			name:       "reports a critical notice without a key at the spec",
			notes:      "=== CRITICAL\nThe bundled database will be removed in 2.0.",
			wantFields: []string{"spec"},
		},
		{
			name:  "ignores a key of which only the successor is set",
			notes: "=== NOTICE\n`auth.other` is deprecated and will be removed. Use `auth.new`.",
		},
		{
			name:  "ignores a key that is set to false",
			notes: "`auth.off` is deprecated",
		},
		{
			name:  "ignores an unquoted word that equals a key",
			notes: "Support for legacy is deprecated",
		},
		{
			name:  "ignores a removal without a key",
			notes: "Old images will be removed from the registry.",
		},
		{
			name:  "ignores a warning that is not about a removal",
			notes: "=== WARNING\nThe minimum version of PostgreSQL is now 17.",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			for _, notice := range release.removalNotices(tt.notes) {
				got = append(got, notice.Field)
			}

			if !slices.Equal(got, tt.wantFields) {
				t.Errorf("fields for the notes %q = %q, want %q", tt.notes, got, tt.wantFields)
			}
		})
	}
}

func TestANoticeLeavesOutTheGreetingBelowIt(t *testing.T) {
	release := releaseWithValues(map[string]any{"old": true})

	notices := release.removalNotices("`old` is deprecated.\nUse `new`.\nweb 1.0 has been deployed successfully!\n")

	if len(notices) != 1 {
		t.Fatalf("notices = %v, want one", notices)
	}
	if got, want := notices[0].Message, "is deprecated. Use `new`."; !strings.HasSuffix(got, want) {
		t.Errorf("message = %q, want it to end with %q", got, want)
	}
}

// releaseWithValues returns a release of an empty chart, whose values are written in the field "values".
func releaseWithValues(written map[string]any) Release {
	return Release{
		Chart:     &chart.Chart{},
		Fields:    Fields{Spec: "spec"},
		Effective: values.Merge(values.Tree(values.FreeForm, "values", written)),
	}
}
