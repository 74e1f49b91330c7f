package compare

import (
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// findImageChange returns the container image that a changed field of an object replaces, adds or removes.
// The diff lists these images in the summary of each release. The Workload of the result is not set.
func findImageChange(change *Change, field diff.Field) (Image, bool) {
	oldImages := diff.Images(change.Before.Unstructured)
	newImages := diff.Images(change.After.Unstructured)

	containers := maps.Clone(oldImages)
	maps.Copy(containers, newImages)

	for name := range containers {
		if oldImages[name] == newImages[name] || !isContainerOrItsImage(field, name) {
			continue
		}

		if field.Secret {
			return Image{Container: name, From: diff.Masked, To: diff.Masked}, true
		}

		return Image{Container: name, From: oldImages[name], To: newImages[name]}, true
	}

	return findCustomResourceImage(change.After, field)
}

// isContainerOrItsImage reports whether a field is the named container as a whole or its image, as in
// spec.template.spec.containers[name=app].image.
func isContainerOrItsImage(field diff.Field, container string) bool {
	containerField := strings.TrimSuffix(field.Name, ".image")

	// Without its first letter, the suffix matches both "containers" and "initContainers".
	return strings.HasSuffix(containerField, "ontainers[name="+container+"]")
}

// findCustomResourceImage returns the image that a field of a custom resource tells its operator to run.
// The name of the field stands in for the name of the container, which only the operator knows.
func findCustomResourceImage(n *Node, field diff.Field) (Image, bool) {
	isCustomResource := !apiserver.IsBuiltIn(n.GroupVersionKind()) && n.Kind != deploy.KindCRD
	if !isCustomResource || !looksLikeImageField(field) {
		return Image{}, false
	}

	from, _ := field.Before.(string)
	to, _ := field.After.(string)
	if from == to {
		return Image{}, false
	}

	if field.Secret {
		return Image{Container: field.Name, From: diff.Masked, To: diff.Masked}, true
	}

	return Image{Container: field.Name, From: from, To: to}, true
}

// looksLikeImageField matches fields such as spec.image, spec.imageName and spec.image.tag. It leaves out Helm values,
// whose images appear in the rendered workloads.
func looksLikeImageField(field diff.Field) bool {
	if len(field.Path) < 2 || isValuesField(field) {
		return false
	}

	key := strings.ToLower(field.Key())
	parentKey := field.Path[len(field.Path)-2]
	isPartOfImage := parentKey == "image" && slices.Contains([]string{"repository", "tag", "digest"}, key)

	return strings.HasSuffix(key, "image") || key == "imagename" || isPartOfImage
}

// restartsPods reports whether the changed fields make a workload replace its pods. It compares the pod templates with
// the API server's defaults applied, so a field that only spells out its default restarts nothing.
func restartsPods(change *Change, fields []diff.Field) bool {
	if !diff.RollsOut(change.After.Unstructured) {
		return false
	}

	templateChanges := hazard.ChangesAfterDefaulting(
		change.Before.Unstructured,
		change.After.Unstructured,
		"spec.template",
	)

	return slices.ContainsFunc(fields, func(f diff.Field) bool { return diff.Touches(templateChanges, f.Name) })
}
