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

// MisspelledReferences reports references to a resource that is missing while a similar one is there. Without one, it may come from elsewhere.
func MisspelledReferences(u *unstructured.Unstructured, names Names) []finding.Fault {
	var out []finding.Fault
	check := func(kind, field string, value any) {
		ref, _ := value.(map[string]any)
		name := values.StringAt(ref, "name")
		if name == "" {
			return
		}
		if meant := Meant(name, names(kind, cmp.Or(values.StringAt(ref, "namespace"), u.GetNamespace()))); meant != "" {
			out = append(out, advise(warn(finding.ReferenceMissing, field+".name", "%s %q not found, so this resource waits and has no effect", kind, name),
				"%s", finding.DidYouMean(meant))...)
		}
	}
	for _, ref := range [][2]string{
		{"Project", "spec.projectRef"}, {"Registry", "spec.registryRef"}, {"Registry", "spec.sourceRegistryRef"}, {"Registry", "spec.destinationRegistryRef"},
		{"User", "spec.memberUser.userRef"}, {"UserGroupClaim", "spec.memberGroup.groupClaimRef"},
		{cmp.Or(specText(u, "harborConnectionRef", "kind"), "HarborConnection"), "spec.harborConnectionRef"},
	} {
		check(ref[0], ref[1], values.At(u.Object, strings.Split(ref[1], ".")...))
	}
	permissions, _ := values.At(u.Object, "spec", "permissions").([]any)
	for i, item := range permissions {
		permission, _ := item.(map[string]any)
		check("Project", fmt.Sprintf("spec.permissions[%d].projectRef", i), permission["projectRef"])
	}
	return out
}

// Meant returns the resource that a reference to a missing one probably means: it has that name in Harbor, or nearly that name.
func Meant(name string, known map[string]string) string {
	if _, found := known[name]; found {
		return ""
	}
	names := slices.Sorted(maps.Keys(known))
	at := slices.IndexFunc(names, func(other string) bool { return known[other] == name })
	if at < 0 {
		at = slices.IndexFunc(names, func(other string) bool { return references.NewName(name).Misspells(references.NewName(other), 1) })
	}
	if at < 0 {
		return ""
	}
	return names[at]
}
