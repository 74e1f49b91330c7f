package rules

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ProjectOf returns the reference to the project that contains the object of a resource. Its name is empty for none.
func ProjectOf(resource map[string]any) v1alpha1.ResourceReference {
	holder, _ := resource["spec"].(map[string]any)
	if permissions, _ := holder["permissions"].([]any); len(permissions) > 0 && holder["level"] == "project" {
		holder, _ = permissions[0].(map[string]any)
	}
	return v1alpha1.ResourceReference{
		Name:      values.StringAt(holder, "projectRef", "name"),
		Namespace: values.StringAt(holder, "projectRef", "namespace"),
	}
}

func specText(u *unstructured.Unstructured, path ...string) string {
	return values.StringAt(u.Object, append([]string{"spec"}, path...)...)
}

func specFlag(u *unstructured.Unstructured, field string) bool {
	return values.At(u.Object, "spec", field) == true
}

func harborName(u *unstructured.Unstructured) string { return cmp.Or(specText(u, "name"), u.GetName()) }

// resourceName names a resource in its cluster.
type resourceName struct{ kind, namespace, name string }

func nameOf(u *unstructured.Unstructured) resourceName {
	return resourceName{u.GetKind(), u.GetNamespace(), u.GetName()}
}

// revision has the Harbor resources of one cluster.
type revision map[resourceName]*unstructured.Unstructured

func newRevision(resources []*unstructured.Unstructured) revision {
	r := revision{}
	for _, u := range resources {
		r[nameOf(u)] = u
	}
	return r
}

// objectName is equal for two resources of which one can hand its object to the other.
type objectName struct{ kind, namespace, harbor, project, name string }

func (r revision) objectOf(u *unstructured.Unstructured) objectName {
	object := objectName{kind: u.GetKind(), namespace: u.GetNamespace(), harbor: r.harborOf(u), name: harborName(u)}
	ref := ProjectOf(u.Object)
	object.project = ref.Name
	if project := r[resourceName{"Project", cmp.Or(ref.Namespace, u.GetNamespace()), ref.Name}]; project != nil {
		object.project = harborName(project)
	}

	switch u.GetKind() {
	case "RetentionPolicy":
		object.name = ""
	case "Member":
		object.name = r.memberOf(u)
	case "ImmutableTagRule":
		object.name = selectorsText(
			values.At(u.Object, "spec", "tagSelectors"),
		) + selectorsText(
			values.At(u.Object, "spec", "scopeSelectors", "repository"),
		)
	}

	return object
}

// memberOf names the user or the group of a Member, by the referenced resource where that is defined elsewhere.
func (r revision) memberOf(u *unstructured.Unstructured) string {
	if username := specText(u, "memberUser", "username"); username != "" {
		return "User " + username
	}

	for _, ref := range referencesOf(u) {
		switch target := r[ref.target]; {
		case ref.target.kind == "User" && target != nil:
			return "User " + harborName(target)
		case ref.target.kind == "UserGroupClaim" && target != nil:
			return "UserGroupClaim " + specText(target, "groupName")
		case ref.target.kind == "User", ref.target.kind == "UserGroupClaim":
			return ref.target.kind + " " + ref.target.name
		}
	}

	return ""
}

// connectionOf names the connection of a resource.
func connectionOf(u *unstructured.Unstructured) resourceName {
	ref := resourceName{
		cmp.Or(specText(u, "harborConnectionRef", "kind"), "HarborConnection"),
		u.GetNamespace(),
		specText(u, "harborConnectionRef", "name"),
	}
	if ref.kind == string(v1alpha1.KindClusterHarborConnection) {
		ref.namespace = ""
	}
	return ref
}

func addressOf(connection *unstructured.Unstructured) string {
	return strings.TrimSuffix(specText(connection, "baseURL"), "/")
}

// harborOf is the address of a resource's connection, or its name where it is defined elsewhere.
func (r revision) harborOf(u *unstructured.Unstructured) string {
	ref := connectionOf(u)
	if found := r[ref]; found != nil {
		return ref.kind + " " + addressOf(found)
	}
	return ref.kind + " " + ref.name
}

// selectorsText spells out a list of selectors with its defaults.
func selectorsText(list any) string {
	items, _ := list.([]any)
	if len(items) == 0 {
		items = []any{nil}
	}
	var b strings.Builder
	for _, item := range items {
		selector, _ := item.(map[string]any)
		excludes := strings.HasSuffix(strings.ToLower(values.StringAt(selector, "decoration")), "excludes")
		fmt.Fprintf(&b, "%t %q,", excludes, cmp.Or(values.StringAt(selector, "pattern"), "**"))
	}
	return b.String() + ";"
}
