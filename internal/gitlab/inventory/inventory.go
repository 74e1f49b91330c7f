// Package inventory has the format of the ConfigMap that lists the objects of a release, one
// "apiVersion/Kind name" a line.
package inventory

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/object"
)

const (
	key = "objects"
	// maxObjects keeps the ConfigMap below its size limit.
	maxObjects = 2000
)

// Name returns the name of a release's ConfigMap.
func Name(of object.ReleaseKey) string { return of.Name + "-" + of.Kind + "-inventory" }

// Data returns the content of the ConfigMap.
func Data(objects []object.Ref) map[string]string {
	lines := make([]string, len(objects))
	for i, ref := range objects {
		lines[i] = object.KindKey(ref.GVK) + " " + ref.Name + "\n"
	}
	slices.Sort(lines)
	lines = slices.Compact(lines)
	return map[string]string{key: strings.Join(lines[:min(len(lines), maxObjects)], "")}
}

// Parse skips lines that name no object: the worst that follows is an object that is not pruned.
func Parse(inventory *corev1.ConfigMap) []object.Ref {
	var out []object.Ref
	for line := range strings.Lines(inventory.Data[key]) {
		kind, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		gvk, ok := object.ParseKind(kind)
		if ok && len(validation.IsDNS1123Subdomain(name)) == 0 && len(out) < maxObjects {
			out = append(out, object.Ref{GVK: gvk, Namespace: inventory.Namespace, Name: name})
		}
	}
	return out
}
