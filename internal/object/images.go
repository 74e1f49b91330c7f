package object

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// imageReference matches an image with a registry, a path, a tag or a digest, such as
// registry.example.com/postgresql:17. It rejects a bare word, which could name anything in a custom resource.
var imageReference = regexp.MustCompile(`^[a-z0-9$\[][\w.${}\[\]-]*([/:@][\w.${}\[\]+=-]+)+$`)

// Images returns the container images that an object runs or mounts, sorted and without duplicates.
// It finds containers and image volumes at any depth, and the fields image and imageName of custom resources.
func Images(obj *unstructured.Unstructured) []string {
	// Policies and CRDs describe pods without running any.
	group := obj.GroupVersionKind().Group
	isPolicy := strings.HasSuffix(group, "kyverno.io") || strings.HasSuffix(group, "gatekeeper.sh")
	if isPolicy || obj.GetKind() == "CustomResourceDefinition" {
		return nil
	}

	images := appendImages(nil, "", obj.Object["spec"])
	images = appendImages(images, "", obj.Object["template"]) // A PodTemplate has no spec.

	slices.Sort(images)
	return slices.Compact(images)
}

// appendImages appends the images at any depth of value, which is stored under parentKey.
func appendImages(images []string, parentKey string, value any) []string {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			images = appendImages(images, parentKey, item)
		}
	case map[string]any:
		for key, child := range v {
			if text, ok := child.(string); ok && isImageField(parentKey, key, text) {
				images = append(images, text)
			}

			// A label may be called "image" too.
			holdsLabels := key == "metadata" || key == "selector" || key == "nodeSelector"
			if !holdsLabels {
				images = appendImages(images, key, child)
			}
		}
	}
	return images
}

// isImageField reports whether the field parentKey.key holds a container image. The fields of a pod spec always
// do. In any other field, the value must also look like an image reference.
func isImageField(parentKey, key, value string) bool {
	switch parentKey + "." + key {
	case "containers.image", "initContainers.image", "ephemeralContainers.image", "image.reference":
		return value != ""
	}

	hasImageKey := key == "image" || key == "imageName"
	isCephDisk := parentKey == "rbd"
	return hasImageKey && !isCephDisk && imageReference.MatchString(value)
}

// SplitImage splits a reference such as "registry:5000/web:v1@sha256:abc". It accepts any text, because a rendered
// image may hold a placeholder. A missing tag or digest is empty.
func SplitImage(reference string) (repository, tag, digest string) {
	// A colon before the last slash belongs to the registry's port.
	nameStart := strings.LastIndexByte(reference, '/') + 1
	nameAndTag, digest, _ := strings.Cut(reference[nameStart:], "@")
	name, tag, _ := strings.Cut(nameAndTag, ":")

	return reference[:nameStart] + name, tag, digest
}
