package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	connectionField = "spec.harborConnectionRef"

	// maxTypos is the number of wrong letters up to which a name counts as a misspelling of another.
	maxTypos = 1
)

// Names lists the resources of a kind in a namespace. It maps each metadata.name to the resource's spec.name.
type Names func(kind, namespace string) map[string]string

// MisspelledReferences warns about references to a missing resource when a resource with a similar name exists.
// Other missing resources are not reported, because they may be defined outside the checked manifests.
func MisspelledReferences(resource *unstructured.Unstructured, lookup Lookup, listNames Names) []finding.Fault {
	var findings []finding.Fault
	for _, ref := range referencesOf(resource) {
		// Listing all names for each reference would take quadratic time. Other APIs have a Project or a User too.
		target := unstructured.Unstructured{Object: lookup(ref.target.kind, ref.target.namespace, ref.target.name)}
		if target.GroupVersionKind().Group == v1alpha1.GroupName {
			continue
		}

		suggestion := Meant(ref.target.name, listNames(ref.target.kind, ref.target.namespace))
		if suggestion == "" {
			continue
		}

		warning := warn(finding.ReferenceMissing, ref.field+".name",
			"%s %q not found, so this resource waits and has no effect", ref.target.kind, ref.target.name)
		findings = append(findings, withRemedy(warning, "%s", finding.DidYouMean(suggestion))...)
	}

	return findings
}

// Meant returns the resource that a reference to a missing name probably means. specNames is a result of [Names].
// It returns "" if the name exists, or if no resource is similar.
func Meant(name string, specNames map[string]string) string {
	if _, exists := specNames[name]; exists {
		return ""
	}

	candidates := slices.Sorted(maps.Keys(specNames))

	// The author may have written the name in Harbor instead of the name of the resource.
	for _, candidate := range candidates {
		if specNames[candidate] == name {
			return candidate
		}
	}

	for _, candidate := range candidates {
		if references.NewName(name).IsMisspellingOf(references.NewName(candidate), maxTypos) {
			return candidate
		}
	}

	return ""
}

// checkRemovedReferences warns about references to resources that the change deletes.
func (c *comparison) checkRemovedReferences(resource *unstructured.Unstructured) []finding.Fault {
	var findings []finding.Fault
	for _, ref := range referencesOf(resource) {
		if ref.field == connectionField {
			continue // A deleted connection stays for as long as resources use it.
		}

		target := c.before[ref.target]
		isRemoved := target != nil && c.after[ref.target] == nil && c.isDeleted(target)
		if !isRemoved {
			continue
		}

		remaining := c.after.listNames(ref.target.kind, ref.target.namespace)
		if Meant(ref.target.name, remaining) != "" {
			continue // MisspelledReferences reports this reference.
		}

		findings = append(findings, warnTargetRemoved(resource, ref)...)
	}

	return findings
}

// warnTargetRemoved describes how a resource is affected when the target of one of its references is deleted.
func warnTargetRemoved(resource *unstructured.Unstructured, ref reference) []finding.Fault {
	effect := "this resource waits and takes no more changes"
	fixes := []finding.Fix{
		{Do: "remove this resource too"},
		{When: "to keep its object in Harbor", Do: "first deploy deletionPolicy: Orphan for it"},
	}

	switch resource.GetKind() {
	case "RetentionPolicy":
		if specString(resource, "trigger", "settings", "cron") != "" {
			effect += ", while Harbor goes on running its schedule"
		}
	case "Quota":
		fixes = []finding.Fix{{Do: "remove this resource too"}}
	case "Robot":
		effect = "this resource waits, and changes of its permissions are not applied"
		if specString(resource, "level") != "project" {
			fixes = []finding.Fix{{Do: "remove this permission"}}
		}
	}

	warning := warn(finding.ReferenceMissing, ref.field+".name",
		"this change removes %s %q, so %s", ref.target.kind, ref.target.name, effect)
	warning = withRemedy(warning, "keep the %s", ref.target.kind)
	return withFixes(warning, fixes...)
}

// listNames implements [Names] for the resources of the revision.
func (r revision) listNames(kind, namespace string) map[string]string {
	specNames := map[string]string{}
	for key, resource := range r {
		if key.kind == kind && key.namespace == namespace {
			specNames[key.name] = specString(resource, "name")
		}
	}
	return specNames
}

// reference is a field that names another Harbor resource, such as spec.projectRef.
type reference struct {
	field  string
	target resourceKey
}

// referencesOf returns the references that a resource sets.
func referencesOf(resource *unstructured.Unstructured) []reference {
	refFields := []struct{ path, kind string }{
		{path: "spec.projectRef", kind: "Project"},
		{path: "spec.registryRef", kind: "Registry"},
		{path: "spec.sourceRegistryRef", kind: "Registry"},
		{path: "spec.destinationRegistryRef", kind: "Registry"},
		{path: "spec.memberUser.userRef", kind: "User"},
		{path: "spec.memberGroup.groupClaimRef", kind: "UserGroupClaim"},
		{path: connectionField, kind: connectionKey(resource).kind},
	}
	namespace := resource.GetNamespace()

	var refs []reference
	for _, field := range refFields {
		value := values.At(resource.Object, strings.Split(field.path, ".")...)
		if target := parseTarget(value, field.kind, namespace); target.name != "" {
			refs = append(refs, reference{field: field.path, target: target})
		}
	}

	permissions, _ := values.At(resource.Object, "spec", "permissions").([]any)
	for i, item := range permissions {
		permission, _ := item.(map[string]any)
		if target := parseTarget(permission["projectRef"], "Project", namespace); target.name != "" {
			refs = append(refs, reference{field: fmt.Sprintf("spec.permissions[%d].projectRef", i), target: target})
		}
	}

	return refs
}

// parseTarget reads a reference such as {name: shop}. The name in the result is empty if the reference is not set.
func parseTarget(value any, kind, defaultNamespace string) resourceKey {
	ref, _ := value.(map[string]any)
	return resourceKey{
		kind:      kind,
		namespace: cmp.Or(values.StringAt(ref, "namespace"), defaultNamespace),
		name:      values.StringAt(ref, "name"),
	}
}
