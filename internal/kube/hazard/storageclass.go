package hazard

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// legacyClassAnnotation names the StorageClass of a claim. It takes precedence over spec.storageClassName.
	legacyClassAnnotation = "volume.beta.kubernetes.io/storage-class"
	// defaultClassAnnotation marks the StorageClass for claims that name no class.
	defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"
)

// RetainedByClass reports whether the volumes of an object survive its deletion, because their StorageClasses have
// "reclaimPolicy: Retain". A class that is not among the given classes is assumed to delete its volumes.
func RetainedByClass(obj *unstructured.Unstructured, classes []*unstructured.Unstructured) bool {
	classNames := storageClassNames(obj)
	if len(classNames) == 0 {
		// The spec of a CRD may describe storage, but requests none.
		usesDefaultClass := !isKind(obj, kindCRD) && requestsStorage(obj.Object["spec"])
		return usesDefaultClass && defaultClassRetains(classes)
	}

	for _, name := range classNames {
		if !namedClassRetains(classes, name) {
			return false
		}
	}
	return true
}

// storageClassNames returns the StorageClasses that an object names. It searches the whole spec, because each custom
// resource has its storage settings in a different place.
func storageClassNames(obj *unstructured.Unstructured) []string {
	if name := values.StringAt(obj.Object, "metadata", "annotations", legacyClassAnnotation); name != "" {
		return []string{name}
	}

	var names []string
	for path, value := range values.All[string](obj.Object["spec"], nil) {
		if len(path) > 0 && isStorageClassKey(path[len(path)-1]) {
			names = append(names, value)
		}
	}
	return names
}

// WritesOutDefaultClass reports whether a volume claim template of a StatefulSet had no class, and now names the
// default among the given StorageClasses. Its claims then have that class, unless the default has changed.
func WritesOutDefaultClass(before, after *unstructured.Unstructured, classes []*unstructured.Unstructured) bool {
	for _, claim := range pairClaimTemplates(before, after) {
		isNamedDefault := func(class *unstructured.Unstructured) bool {
			return isDefaultClass(class) && slices.Contains(storageClassNames(claim.after), class.GetName())
		}
		if len(storageClassNames(claim.before)) == 0 && slices.ContainsFunc(classes, isNamedDefault) {
			return true
		}
	}
	return false
}

// defaultClassRetains reports whether there is a default class that retains volumes.
// If several classes are marked as the default, all of them must retain volumes.
func defaultClassRetains(classes []*unstructured.Unstructured) bool {
	for _, class := range classes {
		if isDefaultClass(class) && !namedClassRetains(classes, class.GetName()) {
			return false
		}
	}

	return slices.ContainsFunc(classes, func(class *unstructured.Unstructured) bool {
		return isDefaultClass(class) && retainsVolumes(class)
	})
}

func namedClassRetains(classes []*unstructured.Unstructured, name string) bool {
	return slices.ContainsFunc(classes, func(class *unstructured.Unstructured) bool {
		return class.GetName() == name && retainsVolumes(class)
	})
}

func retainsVolumes(class *unstructured.Unstructured) bool {
	return class.Object["reclaimPolicy"] == "Retain"
}

func isDefaultClass(class *unstructured.Unstructured) bool {
	return values.At(class.Object, "metadata", "annotations", defaultClassAnnotation) == "true"
}

func isStorageClassKey(key string) bool {
	return key == "storageClass" || key == "storageClassName"
}
