package rules

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// renamedTo returns the resource that takes the place of a deleted Project, User or Label without
// getting its object, or nil. Fresh are the added resources whose objects no earlier one had. A
// deletion without such a resource is taken to be meant.
func renamedTo(
	u *unstructured.Unstructured,
	fresh []*unstructured.Unstructured,
	old, next revision,
) *unstructured.Unstructured {
	if u.GetKind() != "Project" && u.GetKind() != "User" && u.GetKind() != "Label" {
		return nil
	}

	was := old.objectOf(u)
	if replaced := next[nameOf(u)]; replaced != nil && harborName(replaced) != was.name {
		return replaced // Its spec.name is changed by force.
	}

	likenessTo := func(other *unstructured.Unstructured) int { return likenessOf(u, other) }
	if u.GetKind() == "Project" {
		likenessTo = projectLikeness(u, old, next)
	}

	var best *unstructured.Unstructured
	most := 0
	for _, other := range fresh {
		if other.GetKind() != u.GetKind() {
			continue
		}
		is := next.objectOf(other)
		if is.project != was.project || (is.harbor != was.harbor && is.name != was.name) {
			continue
		}
		if likeness := likenessTo(other); likeness > most {
			best = other
			most = likeness
		}
	}

	return best
}

// likenessOf counts what two Users or Labels have in common. Labels of one project have little to
// tell them apart, so any two are alike.
func likenessOf(a, b *unstructured.Unstructured) int {
	likeness := 0
	if a.GetKind() == "Label" {
		likeness++
	}
	if harborName(a) == harborName(b) {
		likeness += 3
	}

	for _, field := range []string{"email", "realname", "description", "color"} {
		value := values.At(a.Object, "spec", field)
		if value != nil && reflect.DeepEqual(value, values.At(b.Object, "spec", field)) {
			likeness++
		}
	}

	return likeness
}

// projectLikeness returns a count of the signs that a new Project is a deleted one under another
// name: one name contains the other, the projects have the same members, robots or policies, or
// both have none and their specs are equal.
func projectLikeness(before *unstructured.Unstructured, old, next revision) func(after *unstructured.Unstructured) int {
	oldContents := sync.OnceValue(old.contents)
	nextContents := sync.OnceValue(next.contents)
	settings := func(u *unstructured.Unstructured) map[string]any {
		spec, _ := u.Object["spec"].(map[string]any)
		spec = maps.Clone(spec)
		delete(spec, "name")
		return spec
	}
	return func(after *unstructured.Unstructured) int {
		had := oldContents()[nameOf(before)]
		has := nextContents()[nameOf(after)]
		was := harborName(before)
		is := harborName(after)
		likeness := 0
		if strings.Contains(is, was) || strings.Contains(was, is) {
			likeness++
		} else if before.GetNamespace() != after.GetNamespace() {
			return 0 // Teams that start from one template have the same contents.
		}

		for _, object := range had {
			if slices.Contains(has, object) || slices.Contains(has, strings.ReplaceAll(object, was, is)) {
				likeness++
			}
		}

		if len(had)+len(has) == 0 && reflect.DeepEqual(settings(before), settings(after)) {
			likeness++
		}

		return likeness
	}
}

// contents returns the kinds and names of the objects in each Project.
func (r revision) contents() map[resourceName][]string {
	out := map[resourceName][]string{}
	for _, u := range r {
		if ref := ProjectOf(u.Object); ref.Name != "" {
			project := resourceName{"Project", cmp.Or(ref.Namespace, u.GetNamespace()), ref.Name}
			out[project] = append(out[project], u.GetKind()+" "+r.objectOf(u).name)
		}
	}
	return out
}

func deletedByRename(before, after *unstructured.Unstructured) []finding.Fault {
	loss := fmt.Sprintf(
		"user %q is deleted in Harbor with its memberships, and its login stops working",
		harborName(before),
	)
	switch before.GetKind() {
	case "Label":
		loss = fmt.Sprintf("label %q is deleted in Harbor, which removes it from every artifact", harborName(before))
	case "Project":
		loss = fmt.Sprintf(
			"project %q is deleted in Harbor, or stays with DeletionBlocked if it has images, and project %q does not get them",
			harborName(before),
			harborName(after),
		)
	}

	if nameOf(before) == nameOf(after) {
		return withFixes(warn(finding.DeletedByRename, "spec.name", "%s", loss),
			finding.Fix{
				When: "to keep it",
				Do:   fmt.Sprintf("set spec.name to %q, or first deploy deletionPolicy: Orphan", harborName(before)),
			})
	}

	found := warn(finding.DeletedByRename, "metadata.name", "%s", loss)
	if before.GetNamespace() != after.GetNamespace() || harborName(before) == harborName(after) {
		return withFixes(found, finding.Fix{
			When: "to move it",
			Do: fmt.Sprintf(
				"first deploy deletionPolicy: Orphan, then adopt it with spec.name %q",
				harborName(before),
			),
		})
	}

	return withFixes(found, finding.Fix{
		When: fmt.Sprintf("if you only renamed the resource %q", before.GetName()),
		Do:   fmt.Sprintf("set spec.name to %q", harborName(before)),
	})
}

// deletesUntagged reports whether a GCSchedule has Harbor delete untagged artifacts.
func deletesUntagged(u *unstructured.Unstructured) bool {
	parameter := func(name string) bool { return values.At(u.Object, "spec", "parameters", name) == true }
	return parameter("delete_untagged") && !parameter("dry_run") &&
		cmp.Or(specText(u, "schedule", "type"), "None") != "None"
}

// deletesUntagged reports whether a GCSchedule of a Harbor does.
func (r revision) deletesUntagged(harbor string) bool {
	for name, u := range r {
		if name.kind == "GCSchedule" && r.harborOf(u) == harbor && deletesUntagged(u) {
			return true
		}
	}
	return false
}

func checkDeletesUntagged(u *unstructured.Unstructured) []finding.Fault {
	if !deletesUntagged(u) {
		return nil
	}
	return withFixes(warn(
		finding.UntaggedDeleted,
		"spec.parameters.delete_untagged",
		"garbage collection begins to delete the untagged artifacts of every project, also those that retention rules retain or that are deployed by digest",
	),
		finding.Fix{Do: "remove this parameter, and leave untagged artifacts to retention policies"},
		finding.Fix{When: "if you intend this", Do: "first set dry_run: true, which logs what would be deleted"})
}
