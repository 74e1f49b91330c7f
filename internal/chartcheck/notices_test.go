package chartcheck

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestWhichNotesAreRelayed(t *testing.T) {
	r := Release{Chart: &chart.Chart{}, Fields: Fields{Spec: "spec"}, Effective: values.Merge(values.Tree(values.FreeForm, "v", map[string]any{
		"auth": map[string]any{"old": "x", "new": "y", "off": false, "list": []any{"a"}}, "legacy": true, "edge-proxy": map[string]any{"enabled": true},
	}))}
	for notes, want := range map[string][]string{
		"\n=== NOTICE\nauth:\n  The key `auth.old` has been renamed.\n  Use `auth.new`.": {"v.auth.old"},
		"Hello\n\nWARNING: .Values.auth.old is deprecated\n\nBye":                        {"v.auth.old"},
		"`auth.list[].size` has been deprecated and is planned for removal":              {"v.auth.list"},
		"The 'legacy' option will be removed":                                            {"v.legacy"},
		"=== CRITICAL\nThe bundled Edge Proxy will be removed in 2.0.\n=== NOTICE\nHi":   {"v.edge-proxy.enabled"},
		"=== CRITICAL\nThe bundled database will be removed in 2.0.":                     {"spec"},
		"=== NOTICE\n`auth.other` is deprecated and will be removed. Use `auth.new`.":    nil,
		"`auth.off` is deprecated":                                                       nil,
		"Support for legacy is deprecated":                                               nil,
		"Old images will be removed from the registry.":                                  nil,
		"=== WARNING\nThe minimum version of PostgreSQL is now 17.":                      nil,
	} {
		var got []string
		for _, f := range r.removalNotices(notes) {
			got = append(got, f.Field)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%q: %s", notes, diff)
		}
	}
}

func TestANoticeLeavesOutTheGreetingBelowIt(t *testing.T) {
	r := Release{Chart: &chart.Chart{}, Effective: values.Merge(values.Tree(values.FreeForm, "v", map[string]any{"old": true}))}
	found := r.removalNotices("`old` is deprecated.\nUse `new`.\nweb 1.0 has been deployed successfully!\n")
	if len(found) != 1 || !strings.HasSuffix(found[0].Message, "is deprecated. Use `new`.") {
		t.Errorf("want the notice with its advice, got %v", found)
	}
}
