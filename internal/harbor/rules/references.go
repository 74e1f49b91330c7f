package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Names returns the resources of a kind in a namespace: for each name, its spec.name.
type Names func(kind, namespace string) map[string]string

// reference is a field that names another resource.
type reference struct {
	field  string
	target resourceName
}

// referencesOf returns the references of a resource to other Harbor resources.
func referencesOf(u *unstructured.Unstructured) []reference {
	var out []reference
	add := func(kind, field string, value any) {
		ref, _ := value.(map[string]any)
		if name := values.StringAt(ref, "name"); name != "" {
			out = append(
				out,
				reference{field, resourceName{kind, cmp.Or(values.StringAt(ref, "namespace"), u.GetNamespace()), name}},
			)
		}
	}
	for _, ref := range [][2]string{
		{"Project", "spec.projectRef"}, {"Registry", "spec.registryRef"}, {"Registry", "spec.sourceRegistryRef"}, {"Registry", "spec.destinationRegistryRef"},
		{"User", "spec.memberUser.userRef"}, {"UserGroupClaim", "spec.memberGroup.groupClaimRef"}, {connectionOf(u).kind, connectionField},
	} {
		add(ref[0], ref[1], values.At(u.Object, strings.Split(ref[1], ".")...))
	}

	permissions, _ := values.At(u.Object, "spec", "permissions").([]any)
	for i, item := range permissions {
		permission, _ := item.(map[string]any)
		add("Project", fmt.Sprintf("spec.permissions[%d].projectRef", i), permission["projectRef"])
	}

	return out
}

const connectionField = "spec.harborConnectionRef"

// MisspelledReferences reports references to a resource that is missing while a similar one is
// there. Without one, it may come from elsewhere.
func MisspelledReferences(u *unstructured.Unstructured, names Names) []finding.Fault {
	var out []finding.Fault
	for _, ref := range referencesOf(u) {
		if meant := Meant(ref.target.name, names(ref.target.kind, ref.target.namespace)); meant != "" {
			out = append(
				out,
				advise(
					warn(
						finding.ReferenceMissing,
						ref.field+".name",
						"%s %q not found, so this resource waits and has no effect",
						ref.target.kind,
						ref.target.name,
					),
					"%s",
					finding.DidYouMean(meant),
				)...)
		}
	}
	return out
}

// removedReferences reports the references of a resource to one that the change deletes. A deleted
// connection stays while it is used.
func removedReferences(
	u *unstructured.Unstructured,
	old, next revision,
	deleted func(*unstructured.Unstructured) bool,
) []finding.Fault {
	var out []finding.Fault
	for _, ref := range referencesOf(u) {
		target := old[ref.target]
		if ref.field == connectionField || target == nil || next[ref.target] != nil || !deleted(target) {
			continue
		}
		if Meant(ref.target.name, next.names(ref.target.kind, ref.target.namespace)) != "" {
			continue // MisspelledReferences reports it.
		}

		effect := "this resource waits and takes no more changes"
		fixes := []finding.Fix{
			{Do: "remove this resource too"},
			{When: "to keep its object in Harbor", Do: "first deploy deletionPolicy: Orphan for it"},
		}
		switch {
		case u.GetKind() == "RetentionPolicy" && specText(u, "trigger", "settings", "cron") != "":
			effect += ", while Harbor goes on running its schedule"
		case u.GetKind() == "Quota":
			fixes = []finding.Fix{{Do: "remove this resource too"}}
		case u.GetKind() == "Robot":
			effect += ", and its token is no longer renewed"
			if specText(u, "level") != "project" {
				fixes = []finding.Fix{{Do: "remove this permission"}}
			}
		}

		found := warn(finding.ReferenceMissing, ref.field+".name",
			"this change removes %s %q, so %s", ref.target.kind, ref.target.name, effect)
		found = advise(found, "keep the %s", ref.target.kind)
		out = append(out, withFixes(found, fixes...)...)
	}

	return out
}

// names returns the resources of a kind in a namespace, as Names does.
func (r revision) names(kind, namespace string) map[string]string {
	out := map[string]string{}
	for name, u := range r {
		if name.kind == kind && name.namespace == namespace {
			out[name.name] = specText(u, "name")
		}
	}
	return out
}

// Meant returns the resource that a reference to a missing one probably means: it has that name in
// Harbor, or nearly that name.
func Meant(name string, known map[string]string) string {
	if _, found := known[name]; found {
		return ""
	}

	names := slices.Sorted(maps.Keys(known))
	at := slices.IndexFunc(names, func(other string) bool { return known[other] == name })
	if at < 0 {
		at = slices.IndexFunc(names, func(other string) bool {
			return references.NewName(name).Misspells(references.NewName(other), 1)
		})
	}
	if at < 0 {
		return ""
	}

	return names[at]
}
