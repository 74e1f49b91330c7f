package rules

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Changes returns the warnings about what is lost when an object goes from one resource to its next
// revision or its successor.
func Changes(before, after *unstructured.Unstructured) []finding.Fault {
	switch after.GetKind() {
	case "Robot":
		return robotChanges(before, after)
	case "RetentionPolicy":
		return RetentionChange(before, after)
	case "GCSchedule":
		if !deletesUntagged(before) {
			return checkDeletesUntagged(after)
		}
	case "Project":
		if specFlag(after, "public") && !specFlag(before, "public") {
			return withFixes(
				warn(
					finding.ProjectMadePublic,
					"spec.public",
					"project %q becomes public: anyone who reaches Harbor can pull its images",
					harborName(after),
				),
				finding.Fix{When: "to let only some clients pull", Do: "keep it private and give them a Robot"},
			)
		}
	case "ImmutableTagRule":
		if specFlag(after, "disabled") && !specFlag(before, "disabled") {
			return advise(warn(finding.ImmutabilityRemoved, "spec.disabled", unprotected, "disabled"),
				"set spec.disabled back to false as soon as nobody needs to overwrite or delete these tags")
		}
		return withSpec(before, func(old v1alpha1.ImmutableTagRuleSpec) []finding.Fault {
			return withSpec(after, func(next v1alpha1.ImmutableTagRuleSpec) []finding.Fault {
				return checkProtectsLess(old, next)
			})
		})
	}

	return nil
}

const unprotected = "the rule is %s, so the tags that only it protects can be overwritten, and deleted by people and retention policies"

// TokenReplacedBy names the field of a Robot whose change replaces the token, empty for none.
func TokenReplacedBy(before, after *unstructured.Unstructured) string {
	given := func(u *unstructured.Unstructured) any { return values.At(u.Object, "spec", "tokenFrom") }
	switch nonce := specText(after, "tokenNonce"); {
	case nonce != "" && nonce != specText(before, "tokenNonce"):
		return "tokenNonce"
	case given(after) != nil && !reflect.DeepEqual(given(before), given(after)):
		return "tokenFrom"
	}
	return ""
}

func robotChanges(before, after *unstructured.Unstructured) []finding.Fault {
	secret := func(u *unstructured.Unstructured) string {
		return cmp.Or(specText(u, "secretRef", "name"), u.GetName()+"-secret")
	}
	var out []finding.Fault
	switch TokenReplacedBy(before, after) {
	case "tokenNonce":
		out = advise(
			warn(
				finding.TokenRevoked,
				"spec.tokenNonce",
				"the token of account %q is revoked and replaced",
				harborName(after),
			),
			"afterwards, update every copy of it from Secret %q",
			secret(after),
		)
	case "tokenFrom":
		out = withFixes(
			warn(
				finding.TokenRevoked,
				"spec.tokenFrom",
				"the token of account %q is revoked, unless this Secret has the same one",
				harborName(after),
			),
			finding.Fix{
				When: "to keep it",
				Do:   fmt.Sprintf("first copy it there from Secret %q", secret(before)),
			},
		)
	}

	if before.GetName() != after.GetName() && specText(after, "secretRef", "name") == "" &&
		secret(before) != secret(after) {
		keep := finding.Fix{
			When: "to keep the old Secret",
			Do:   fmt.Sprintf("set spec.secretRef.name to %q", secret(before)),
		}
		out = append(out, withFixes(warn(
			finding.TokenSecretRenamed,
			"metadata.name",
			"the token moves to Secret %q, and Secret %q is no longer updated when the token is replaced",
			secret(after),
			secret(before),
		),
			keep)...)
	}

	return out
}

// Compare returns the findings about a change to the resources of one cluster. Deleted says which
// earlier ones are deleted by it. A finding belongs to a new resource, or to an earlier one whose
// object goes.
func Compare(
	before, after []*unstructured.Unstructured,
	deleted func(*unstructured.Unstructured) bool,
) map[*unstructured.Unstructured][]finding.Fault {
	old := newRevision(before)
	next := newRevision(after)
	added := slices.DeleteFunc(slices.Clone(after), func(u *unstructured.Unstructured) bool {
		return old[nameOf(u)] != nil
	})
	successors := map[objectName]*unstructured.Unstructured{}
	for _, u := range slices.Backward(added) {
		successors[next.objectOf(u)] = u
	}

	known := map[objectName]bool{}
	for _, u := range before {
		known[old.objectOf(u)] = true
	}

	fresh := slices.DeleteFunc(added, func(u *unstructured.Unstructured) bool { return known[next.objectOf(u)] })
	arrived := newArrivals(fresh, next)
	out := map[*unstructured.Unstructured][]finding.Fault{}
	for _, u := range before {
		switch same, successor := next[nameOf(u)], successors[old.objectOf(u)]; {
		case !deleted(u) && same != nil:
			out[same] = Changes(u, same)
		case !deleted(u):
		case successor != nil:
			out[successor] = Changes(u, successor)
		case deletesObject(u):
			out[u] = removal(u, old.removedProject(u, deleted, successors))
			if moved, found := arrived.moved(u, old, next); moved != nil {
				out[moved] = append(out[moved], found...)
			} else if renamed := renamedTo(u, fresh, old, next); renamed != nil {
				out[renamed] = append(out[renamed], deletedByRename(u, renamed)...)
			}
		}
	}

	for _, u := range fresh {
		if u.GetKind() == "GCSchedule" && specText(u, "creationPolicy") != string(v1alpha1.CreationAdopt) &&
			!old.deletesUntagged(next.harborOf(u)) {
			out[u] = checkDeletesUntagged(u)
		}
	}

	for _, u := range after {
		if found := removedReferences(u, old, next, deleted); len(found) > 0 {
			out[u] = append(out[u], found...)
		}
	}

	return out
}

// removedProject returns the Project of a resource if it is deleted without a successor, or nil.
func (r revision) removedProject(
	u *unstructured.Unstructured,
	deleted func(*unstructured.Unstructured) bool,
	successors map[objectName]*unstructured.Unstructured,
) *unstructured.Unstructured {
	project := r[resourceName{"Project", u.GetNamespace(), ProjectOf(u.Object).Name}]
	if project == nil || !deleted(project) || successors[r.objectOf(project)] != nil {
		return nil
	}
	return project
}

// deletesObject reports whether deleting a resource without a successor deletes its object.
func deletesObject(u *unstructured.Unstructured) bool {
	return specText(u, "deletionPolicy") != string(v1alpha1.DeletionOrphan) && !specFlag(u, "suspend")
}

// removal returns the warnings about an object that is deleted in Harbor. Project is the Project
// that is removed with it, nil for none.
func removal(u, project *unstructured.Unstructured) []finding.Fault {
	orphan := finding.Fix{When: "to keep it in Harbor", Do: "first deploy deletionPolicy: Orphan"}

	switch {
	case u.GetKind() == "Robot":
		found := warn(
			finding.TokenRevoked,
			"",
			"account %q is deleted in Harbor, which revokes its token",
			harborName(u),
		)
		rename := finding.Fix{
			When: "to rename the resource",
			Do:   fmt.Sprintf("keep its namespace and project and set spec.name to %q", harborName(u)),
		}
		return withFixes(found, rename, orphan)
	case u.GetKind() != "ImmutableTagRule" || specFlag(u, "disabled"):
		return nil
	case project == nil:
		return withFixes(warn(finding.ImmutabilityRemoved, "", unprotected, "deleted in Harbor"), orphan)
	case deletesObject(project):
		const orphanAll = "first deploy deletionPolicy: Orphan for it and its resources"
		found := warn(finding.ImmutabilityRemoved, "",
			"the rule is removed with its project, which Harbor refuses to delete while it has images")
		found = withNote(found, "the rule then stays too, unless it is pruned before the Project")
		return withFixes(found,
			finding.Fix{When: "to keep the project", Do: orphanAll},
			finding.Fix{When: "to move it", Do: "do the same, then adopt them with creationPolicy: Adopt"})
	}

	found := warn(finding.ImmutabilityRemoved, "",
		"the rule is removed with its Project, which leaves the project in Harbor")
	found = withNote(found,
		"the rule is deleted there if the project has no images, or if it is pruned before the Project")
	return withFixes(found, orphan)
}

// RefusedUpdate returns the changes to immutable fields of a resource.
func RefusedUpdate(ctx context.Context, set *definition.Set, before, after *unstructured.Unstructured) []finding.Fault {
	refused := slices.DeleteFunc(set.Check(ctx, after, before), func(f finding.Fault) bool { return !f.Transition })
	for i := range refused {
		refused[i].Code = finding.UpdateRefused
		if strings.HasSuffix(refused[i].Field, "Ref") || refused[i].Field == "spec.permissions" ||
			strings.HasPrefix(refused[i].Field, "spec.member") {
			refused[i] = refused[i].WithFix(finding.Fix{
				When: "if only the referenced resource is renamed",
				Do:   "rename this one too and keep its name in Harbor, so that the object is handed over",
			})
		}
	}
	return refused
}
