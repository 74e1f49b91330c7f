package build

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Kustomize keeps its OpenAPI schema in a global variable, so one overlay's schema could leak into other builds.
func TestCustomSchemaOfOneOverlayDoesNotAffectOthers(t *testing.T) {
	const widget = "apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: w}\nitems: [{name: %s}]\n"
	files := map[string]string{
		"widget.yaml": fmt.Sprintf(widget, "a"),
		"patch.yaml":  fmt.Sprintf(widget, "b"),
		"schema.json": `{"definitions": {"w": {
			"type": "object",
			"x-kubernetes-group-version-kind": [{"group": "example.com", "version": "v1", "kind": "Widget"}],
			"properties": {"items": {
				"type": "array",
				"items": {"type": "object"},
				"x-kubernetes-patch-merge-key": "name",
				"x-kubernetes-patch-strategy": "merge"
			}}
		}}}`,
	}
	const overlay = "resources: [../widget.yaml]\npatches: [{path: ../patch.yaml}]\n"
	for i := range 6 {
		files[fmt.Sprintf("app%d/kustomization.yaml", i)] = overlay
	}
	files["app3/kustomization.yaml"] += "openapi: {path: ../schema.json}\n"

	result := buildOf(t, files, ".")

	got := map[string]int{}
	for _, patched := range result.Resources {
		got[patched.BuiltBy] = len(values.MapsAt(patched.Object, "items"))
	}
	// With the schema, the patch adds its item to the list. Without it, the patch replaces the list.
	want := map[string]int{"app0": 1, "app1": 1, "app2": 1, "app3": 2, "app4": 1, "app5": 1}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("number of items by overlay (-want +got):\n%s", diff)
	}
}
