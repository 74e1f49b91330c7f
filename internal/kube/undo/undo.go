// Package undo finds the settings that kubectl rollout undo has brought back into a workload. A
// server-side apply leaves them alone, because kubectl manages them.
package undo

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// IsUndoEntry reports whether an entry is that of kubectl rollout undo. The other commands that edit a workload have names of
// their own, such as kubectl-rollout for a restart.
func IsUndoEntry(entry metav1.ManagedFieldsEntry) bool {
	isKubectl := slices.Contains([]string{"kubectl", "oc"}, strings.TrimSuffix(entry.Manager, ".exe"))
	return isKubectl && entry.Operation == metav1.ManagedFieldsOperationUpdate && entry.Subresource == ""
}

// Fields returns the fields of a pod template that only an undo manages. It leaves out the marks of a restart, and the
// parts of a container or a variable that another controller has added.
func Fields(workload *unstructured.Unstructured) *fieldpath.Set {
	out := fieldpath.NewSet()
	entries := workload.GetManagedFields()
	if workload.GetAPIVersion() != "apps/v1" || !slices.ContainsFunc(entries, IsUndoEntry) {
		return out
	}

	undone := fieldpath.NewSet()
	declared := fieldpath.NewSet()
	for _, entry := range entries {
		fields := object.FieldsOf(entry)
		if IsUndoEntry(entry) {
			undone = undone.Union(fields)
		} else if fields.Has(fieldpath.MakePathOrDie("metadata", "labels", object.LabelReleaseName)) {
			declared = declared.Union(fields)
		}
	}

	known := undone.Union(declared)
	for path := range undone.Difference(declared).All() {
		if isSetting(path.String()) && !inForeignItem(path, known) {
			out.Insert(path)
		}
	}

	return out
}

func isSetting(field string) bool {
	marksRestart := strings.HasSuffix(field, "/restartedAt") || strings.Contains(strings.ToLower(field), "stakater")
	return strings.HasPrefix(field, ".spec.template.") && field != ".spec.template.metadata.annotations" &&
		!marksRestart
}

func inForeignItem(path fieldpath.Path, known *fieldpath.Set) bool {
	for i, element := range path {
		if element.Key != nil && !known.Has(path[:i+1]) {
			return true
		}
	}
	return false
}
