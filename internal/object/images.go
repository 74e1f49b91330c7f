package object

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// imageReference has a registry, a folder, a tag or a digest. In a custom resource, a bare word may name anything.
var imageReference = regexp.MustCompile(`^[a-z0-9$\[][\w.${}\[\]-]*([/:@][\w.${}\[\]+=-]+)+$`)

// Images returns the images that an object runs or mounts, sorted and each once. It finds
// containers and image volumes at any depth, and the fields image and imageName of custom
// resources.
func Images(u *unstructured.Unstructured) []string {
	group := u.GroupVersionKind().Group
	describesPods := strings.HasSuffix(group, "kyverno.io") || strings.HasSuffix(group, "gatekeeper.sh")
	if describesPods || u.GetKind() == "CustomResourceDefinition" {
		return nil
	}
	var found []string
	collectImages("", u.Object["spec"], &found)
	collectImages("", u.Object["template"], &found) // A PodTemplate has no spec.
	slices.Sort(found)
	return slices.Compact(found)
}

func collectImages(parent string, value any, found *[]string) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			collectImages(parent, item, found)
		}
	case map[string]any:
		for key, child := range v {
			if text, ok := child.(string); ok && isImage(parent, key, text) {
				*found = append(*found, text)
			}
			if !slices.Contains([]string{"metadata", "selector", "nodeSelector"}, key) {
				collectImages(key, child, found)
			}
		}
	}
}

func isImage(parent, key, text string) bool {
	switch parent + "." + key {
	case "containers.image", "initContainers.image", "ephemeralContainers.image", "image.reference":
		return text != ""
	}
	return (key == "image" || key == "imageName") && parent != "rbd" && imageReference.MatchString(text)
}
