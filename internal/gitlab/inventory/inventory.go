// Package inventory encodes and parses the ConfigMap that lists the objects of a release. The operator uses the list to
// find objects to prune.
//
// Each line names one object by its API version, kind and name:
//
//	apps/v1/Deployment gitlab-webservice-default
//
// A second list names the components that may have served. The failure of any other component is no outage.
package inventory

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/object"
)

const (
	// objectsKey is the ConfigMap key that holds the list.
	objectsKey = "objects"
	// maxObjects keeps the ConfigMap below its size limit.
	maxObjects = 2000
)

// Name returns the name of a release's inventory ConfigMap.
func Name(release object.ReleaseKey) string { return release.Name + "-" + release.Kind + "-inventory" }

// Data returns the ConfigMap data for the objects. The list is sorted, has no duplicates, and ends at maxObjects.
func Data(objects []object.Ref) map[string]string {
	lines := make([]string, len(objects))
	for i, ref := range objects {
		lines[i] = object.KindKey(ref.GVK) + " " + ref.Name + "\n"
	}

	slices.Sort(lines)
	lines = slices.Compact(lines)
	if len(lines) > maxObjects {
		lines = lines[:maxObjects]
	}

	return map[string]string{objectsKey: strings.Join(lines, "")}
}

// Parse returns the objects that an inventory lists, in the inventory's namespace.
// It skips malformed lines, which at worst leaves an object unpruned.
func Parse(inventory *corev1.ConfigMap) []object.Ref {
	var objects []object.Ref
	for line := range strings.Lines(inventory.Data[objectsKey]) {
		if len(objects) == maxObjects {
			break
		}

		kind, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		gvk, validKind := object.ParseKind(kind)
		validName := len(validation.IsDNS1123Subdomain(name)) == 0
		if validKind && validName {
			objects = append(objects, object.Ref{GVK: gvk, Namespace: inventory.Namespace, Name: name})
		}
	}
	return objects
}
