package rules

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// sameNameScore is the similarity of two Users or Labels with one name in Harbor. Any other equal field scores 1.
const sameNameScore = 3

// findRenamed guesses which new resource is a deleted Project, User or Label under another name, such as the
// Project shop-eu in place of shop. Such a rename deletes the object in Harbor and creates an empty one.
// It returns nil if no resource is similar. The deletion is then assumed to be intended.
func (c *comparison) findRenamed(deleted *unstructured.Unstructured) *unstructured.Unstructured {
	kind := deleted.GetKind()
	if kind != "Project" && kind != "User" && kind != "Label" {
		return nil
	}

	// A forced apply deletes and recreates a resource in order to change its immutable spec.name.
	oldObject := c.before.objectOf(deleted)
	if recreated := c.after[keyOf(deleted)]; recreated != nil && harborName(recreated) != oldObject.name {
		return recreated
	}

	similarity := fieldSimilarity
	if kind == "Project" {
		similarity = c.projectSimilarity
	}

	var best *unstructured.Unstructured
	bestScore := 0
	for _, candidate := range c.created {
		if candidate.GetKind() != kind || !isPossibleRename(oldObject, c.after.objectOf(candidate)) {
			continue
		}
		if score := similarity(deleted, candidate); score > bestScore {
			best = candidate
			bestScore = score
		}
	}

	return best
}

// isPossibleRename reports whether an object keeps its project, and either its Harbor or its name.
func isPossibleRename(before, after objectKey) bool {
	if before.project != after.project {
		return false
	}
	return before.harbor == after.harbor || before.name == after.name
}

// fieldSimilarity scores two Users or two Labels by their equal fields. A score of 0 means that they are unrelated.
func fieldSimilarity(before, after *unstructured.Unstructured) int {
	score := 0
	if before.GetKind() == "Label" {
		// Labels have too few fields to tell them apart, so any two of one project count as similar.
		score++
	}
	if harborName(before) == harborName(after) {
		score += sameNameScore
	}

	for _, field := range []string{"email", "realname", "description", "color"} {
		value := values.At(before.Object, "spec", field)
		if value != nil && reflect.DeepEqual(value, values.At(after.Object, "spec", field)) {
			score++
		}
	}

	return score
}

// projectSimilarity counts the signs that two Projects are the same: one name contains the other, they have the same
// members, robots or policies, or both are empty and have equal specs. A score of 0 means that they are unrelated.
func (c *comparison) projectSimilarity(before, after *unstructured.Unstructured) int {
	oldName := harborName(before)
	newName := harborName(after)

	score := 0
	if strings.Contains(newName, oldName) || strings.Contains(oldName, newName) {
		score++
	} else if before.GetNamespace() != after.GetNamespace() {
		// Equal contents prove nothing across namespaces, because teams start from the same template.
		return 0
	}

	oldContents := c.contentsBefore()[keyOf(before)]
	newContents := c.contentsAfter()[keyOf(after)]
	for _, object := range oldContents {
		renamedWithProject := strings.ReplaceAll(object, oldName, newName)
		if slices.Contains(newContents, object) || slices.Contains(newContents, renamedWithProject) {
			score++
		}
	}

	bothEmpty := len(oldContents) == 0 && len(newContents) == 0
	if bothEmpty && reflect.DeepEqual(specWithoutName(before), specWithoutName(after)) {
		score++
	}

	return score
}

func specWithoutName(resource *unstructured.Unstructured) map[string]any {
	spec, _ := resource.Object["spec"].(map[string]any)
	spec = maps.Clone(spec)
	delete(spec, "name")
	return spec
}

// projectContents lists the objects in each Project by kind and name, such as "Robot ci".
func (r revision) projectContents() map[resourceKey][]string {
	contents := map[resourceKey][]string{}
	for _, resource := range r {
		if project := projectKey(resource); project.name != "" {
			contents[project] = append(contents[project], resource.GetKind()+" "+r.objectOf(resource).name)
		}
	}
	return contents
}

// reportDeletedByRename reports that a rename deletes an object in Harbor, and says how to keep the object.
// That is an error, except for a Project, which Harbor keeps as long as it has images.
func reportDeletedByRename(before, after *unstructured.Unstructured) []finding.Fault {
	severity := finding.Error
	if before.GetKind() == "Project" {
		severity = finding.Warning
	}

	oldName := harborName(before)
	fault := finding.Fault{
		Severity: severity,
		Code:     finding.DeletedByRename,
		Field:    "metadata.name",
		Message:  describeRenameLoss(before.GetKind(), oldName, harborName(after)),
	}

	if keyOf(before) == keyOf(after) {
		fault.Field = "spec.name"
		return withFixes([]finding.Fault{fault}, finding.Fix{
			When: "to keep it",
			Do:   fmt.Sprintf("set spec.name to %q, or first deploy deletionPolicy: Orphan", oldName),
		})
	}

	// The operator hands no object over to another namespace or Harbor, so spec.name alone would not keep it.
	isMove := before.GetNamespace() != after.GetNamespace() || oldName == harborName(after)
	if isMove {
		return withFixes([]finding.Fault{fault}, finding.Fix{
			When: "to move it",
			Do:   fmt.Sprintf("first deploy deletionPolicy: Orphan, then adopt it with spec.name %q", oldName),
		})
	}

	return withFixes([]finding.Fault{fault}, finding.Fix{
		When: fmt.Sprintf("if you only renamed the resource %q", before.GetName()),
		Do:   fmt.Sprintf("set spec.name to %q", oldName),
	})
}

func describeRenameLoss(kind, oldName, newName string) string {
	switch kind {
	case "Label":
		return fmt.Sprintf("label %q is deleted in Harbor, which removes it from every artifact", oldName)
	case "Project":
		return fmt.Sprintf("project %q is deleted in Harbor, or stays with DeletionBlocked if it has images, "+
			"and project %q does not get them", oldName, newName)
	default:
		return fmt.Sprintf("user %q is deleted in Harbor with its memberships, and its login stops working", oldName)
	}
}
