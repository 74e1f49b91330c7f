package rules

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// revision holds the Harbor resources of one cluster, either before or after a change.
// It follows the references between them to work out which object in Harbor each resource manages.
type revision map[resourceKey]*unstructured.Unstructured

// resourceKey identifies a resource in its cluster.
type resourceKey struct {
	kind      string
	namespace string
	name      string
}

// objectKey identifies the object that a resource manages in Harbor. If a deleted and an added resource have the
// same key, the operator hands the object over instead of deleting it.
type objectKey struct {
	kind string
	// namespace is the resource's namespace. Objects are not handed over between namespaces.
	namespace string
	// harbor identifies the Harbor instance. See revision.harborOf.
	harbor string
	// project is the name of the Harbor project that contains the object. It is empty for a global object.
	project string
	// name distinguishes the object from others of its kind in the project.
	name string
}

// withoutLocation returns a key that is equal in every namespace and every Harbor.
func (k objectKey) withoutLocation() objectKey {
	k.namespace = ""
	k.harbor = ""
	return k
}

func newRevision(resources []*unstructured.Unstructured) revision {
	byKey := revision{}
	for _, resource := range resources {
		byKey[keyOf(resource)] = resource
	}
	return byKey
}

// objectOf returns the key of the Harbor object that a resource manages.
func (r revision) objectOf(resource *unstructured.Unstructured) objectKey {
	return objectKey{
		kind:      resource.GetKind(),
		namespace: resource.GetNamespace(),
		harbor:    r.harborOf(resource),
		project:   r.projectName(resource),
		name:      r.objectName(resource),
	}
}

// harborOf identifies the Harbor of a resource by the kind and URL of its connection.
// If the connection is not in the revision, its name stands in for the URL.
func (r revision) harborOf(resource *unstructured.Unstructured) string {
	key := connectionKey(resource)
	if connection := r[key]; connection != nil {
		return key.kind + " " + baseURL(connection)
	}
	return key.kind + " " + key.name
}

// projectName returns the name that a resource's project has in Harbor.
// If the Project is not in the revision, it returns the name in the reference.
func (r revision) projectName(resource *unstructured.Unstructured) string {
	key := projectKey(resource)
	if project := r[key]; project != nil {
		return harborName(project)
	}
	return key.name
}

// objectName returns the name of a resource's object, or a substitute for the kinds that have no name in Harbor.
func (r revision) objectName(resource *unstructured.Unstructured) string {
	switch resource.GetKind() {
	case "RetentionPolicy":
		return "" // A project has only one retention policy.
	case "Member":
		return r.memberName(resource)
	case "ImmutableTagRule":
		tagSelectors := values.At(resource.Object, "spec", "tagSelectors")
		repositorySelectors := values.At(resource.Object, "spec", "scopeSelectors", "repository")
		return canonicalSelectors(tagSelectors) + canonicalSelectors(repositorySelectors)
	default:
		return harborName(resource)
	}
}

// memberName identifies the user or group of a Member, such as "User oncall".
// If the referenced User or UserGroupClaim is not in the revision, it uses the name in the reference.
func (r revision) memberName(member *unstructured.Unstructured) string {
	if username := specString(member, "memberUser", "username"); username != "" {
		return "User " + username
	}

	for _, ref := range referencesOf(member) {
		kind := ref.target.kind
		if kind != "User" && kind != "UserGroupClaim" {
			continue
		}

		target := r[ref.target]
		switch {
		case target == nil:
			return kind + " " + ref.target.name
		case kind == "User":
			return "User " + harborName(target)
		default:
			return "UserGroupClaim " + specString(target, "groupName")
		}
	}

	return ""
}

// canonicalSelectors encodes a list of selectors with its defaults filled in, so that an absent list and
// [{pattern: "**"}] compare as equal.
func canonicalSelectors(list any) string {
	selectors, _ := list.([]any)
	if len(selectors) == 0 {
		selectors = []any{nil} // One selector with all defaults.
	}

	var encoded strings.Builder
	for _, item := range selectors {
		selector, _ := item.(map[string]any)
		decoration := strings.ToLower(values.StringAt(selector, "decoration"))
		pattern := cmp.Or(values.StringAt(selector, "pattern"), matchAll)
		fmt.Fprintf(&encoded, "%t %q,", strings.HasSuffix(decoration, "excludes"), pattern)
	}

	return encoded.String() + ";"
}

// ProjectOf returns a resource's reference to the Project that contains its object.
// The name in the reference is empty if the object belongs to no project.
func ProjectOf(resource map[string]any) v1alpha1.ResourceReference {
	spec, _ := resource["spec"].(map[string]any)

	// A project-level Robot has its projectRef in its permissions.
	parent := spec
	permissions, _ := spec["permissions"].([]any)
	if len(permissions) > 0 && spec["level"] == "project" {
		parent, _ = permissions[0].(map[string]any)
	}

	return v1alpha1.ResourceReference{
		Name:      values.StringAt(parent, "projectRef", "name"),
		Namespace: values.StringAt(parent, "projectRef", "namespace"),
	}
}

func keyOf(resource *unstructured.Unstructured) resourceKey {
	return resourceKey{kind: resource.GetKind(), namespace: resource.GetNamespace(), name: resource.GetName()}
}

// projectKey returns the key of the Project that ProjectOf finds.
func projectKey(resource *unstructured.Unstructured) resourceKey {
	ref := ProjectOf(resource.Object)
	return resourceKey{kind: "Project", namespace: cmp.Or(ref.Namespace, resource.GetNamespace()), name: ref.Name}
}

// connectionKey returns the key of the connection in spec.harborConnectionRef.
func connectionKey(resource *unstructured.Unstructured) resourceKey {
	key := resourceKey{
		kind: cmp.Or(specString(resource, "harborConnectionRef", "kind"), "HarborConnection"),
		name: specString(resource, "harborConnectionRef", "name"),
	}
	if key.kind != string(v1alpha1.KindClusterHarborConnection) {
		key.namespace = resource.GetNamespace()
	}
	return key
}

func baseURL(connection *unstructured.Unstructured) string {
	return CanonicalAddress(strings.TrimSuffix(specString(connection, "baseURL"), "/"))
}

// harborName returns the name of a resource's object in Harbor, which defaults to the name of the resource.
func harborName(resource *unstructured.Unstructured) string {
	return cmp.Or(specString(resource, "name"), resource.GetName())
}

// specString returns the string at a path below spec, or "" if there is no string.
func specString(resource *unstructured.Unstructured, path ...string) string {
	return values.StringAt(resource.Object["spec"], path...)
}

// specBool returns the boolean at a path below spec, or false if there is no boolean.
func specBool(resource *unstructured.Unstructured, path ...string) bool {
	value, _ := values.At(resource.Object["spec"], path...).(bool)
	return value
}
