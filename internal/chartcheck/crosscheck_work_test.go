package chartcheck

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/render"
)

func TestARequestDoesNotBuildTheTableOfReferences(t *testing.T) {
	table := testing.AllocsPerRun(3, func() { references.NewTable() })
	if check := testing.AllocsPerRun(3, func() { Release{}.CrossCheckAlone(t.Context(), Tools{}, render.Result{}) }); check >= table {
		t.Errorf("the check of an empty release takes %.0f allocations, and the table %.0f", check, table)
	}
}

func TestOnlyAReferenceNamesAnObject(t *testing.T) {
	for text, want := range map[string]bool{
		"shop-cache":                             true,
		"- configMap:\n    name: shop-cache\n":   true,
		"- secret: {secretName: 'shop-cache'}\n": true,
		`[{"secretRef":{"name":"shop-cache"}}]`:  true,
		"- configMap:\n    name: shop-cache-2\n": false,
		"hostname: shop-cache\nport: 6379\n":     false,
		"#!/bin/sh\nping shop-cache\n":           false,
	} {
		if got := namesObject(text, "shop-cache"); got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}
