package upgrade

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// containerDependencies is the init container that holds a pod back until the database schema is that of its version.
	containerDependencies = layout.DependenciesContainer
	// containerMigrations is the container of the migrations Job.
	containerMigrations = layout.Migrations
	// envBypass lets a pod start with another schema, and envSkipPost leaves out the migrations that need every pod to be new.
	envBypass   = "BYPASS_SCHEMA_VERSION"
	envSkipPost = "SKIP_POST_DEPLOYMENT_MIGRATIONS"
)

// setEnv sets a variable to true in one container of a pod template, in place of what the chart set. If the chart has renamed that
// container, every one of the list gets it: without it, the new pods and the last migrations would wait for each other.
func setEnv(o *unstructured.Unstructured, list, container, name string) {
	var names []string
	for _, c := range values.MapsAt(o.Object, "spec", "template", "spec", list) {
		names = append(names, values.StringAt(c, "name"))
	}
	if slices.Contains(names, container) {
		names = []string{container}
	}
	for _, container := range names {
		changeContainer(o, list, container, func(c map[string]any) {
			c["env"] = append(withoutEnv(c, name), map[string]any{"name": name, "value": "true"})
		})
	}
}

func withoutEnv(container map[string]any, name string) []any {
	written, _ := container["env"].([]any)
	out := make([]any, 0, len(written)+1)
	for _, entry := range written {
		if v, ok := entry.(map[string]any); !ok || v["name"] != name {
			out = append(out, entry)
		}
	}
	return out
}

// changeContainer changes the container of that name in a pod template; without one it changes nothing.
func changeContainer(o *unstructured.Unstructured, list, name string, change func(map[string]any)) {
	path := []string{"spec", "template", "spec", list}
	containers, _, _ := unstructured.NestedSlice(o.Object, path...)
	for _, entry := range containers {
		if c, ok := entry.(map[string]any); ok && c["name"] == name {
			change(c)
			_ = unstructured.SetNestedSlice(o.Object, containers, path...)
			return
		}
	}
}
