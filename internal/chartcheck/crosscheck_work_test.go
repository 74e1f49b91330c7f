package chartcheck

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// The table is expensive, so all requests share one. A check that built it would allocate at least as much.
func TestCrossCheckAloneDoesNotRebuildTheTableOfReferences(t *testing.T) {
	tableAllocations := testing.AllocsPerRun(3, func() { references.NewTable() })

	got := testing.AllocsPerRun(3, func() { Release{}.CrossCheckAlone(t.Context(), Tools{}, render.Result{}) })

	if got >= tableAllocations {
		t.Errorf("allocations for an empty release = %.0f, want fewer than the table's %.0f", got, tableAllocations)
	}
}

func TestNamesObjectMatchesAReferenceButNoOtherMention(t *testing.T) {
	tests := []struct {
		name string
		text string
		want bool
	}{
		{
			name: "the bare name",
			text: "shop-cache",
			want: true,
		},
		{
			name: "a name in YAML",
			text: "- configMap:\n    name: shop-cache\n",
			want: true,
		},
		{
			name: "a quoted secretName",
			text: "- secret: {secretName: 'shop-cache'}\n",
			want: true,
		},
		{
			name: "a name in JSON",
			text: `[{"secretRef":{"name":"shop-cache"}}]`,
			want: true,
		},
		{name: "a longer name", text: "- configMap:\n    name: shop-cache-2\n"},
		{name: "a host name", text: "hostname: shop-cache\nport: 6379\n"},
		{name: "a word in a script", text: "#!/bin/sh\nping shop-cache\n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := namesObject(tt.text, "shop-cache"); got != tt.want {
				t.Errorf("namesObject(%q, shop-cache) = %t, want %t", tt.text, got, tt.want)
			}
		})
	}
}
