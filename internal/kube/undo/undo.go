// Package undo finds the settings that "kubectl rollout undo" has restored in a workload.
// After such a rollback kubectl is their field manager, so the operator's next server-side apply does not remove them.
package undo

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Fields returns the fields of a workload's pod template that a rollback has restored and that the operator does not
// manage. It leaves out restart markers, and the fields of a container or variable that another controller added.
func Fields(workload *unstructured.Unstructured) *fieldpath.Set {
	restored := fieldpath.NewSet()
	entries := workload.GetManagedFields()
	if workload.GetAPIVersion() != "apps/v1" || !slices.ContainsFunc(entries, IsUndoEntry) {
		return restored
	}

	// The operator's entries are recognized by the release label that it applies.
	releaseLabel := fieldpath.MakePathOrDie("metadata", "labels", object.LabelReleaseName)

	managedByUndo := fieldpath.NewSet()
	managedByOperator := fieldpath.NewSet()
	for _, entry := range entries {
		fields := object.FieldsOf(entry)
		if IsUndoEntry(entry) {
			managedByUndo = managedByUndo.Union(fields)
		} else if fields.Has(releaseLabel) {
			managedByOperator = managedByOperator.Union(fields)
		}
	}

	managedByEither := managedByUndo.Union(managedByOperator)
	for path := range managedByUndo.Difference(managedByOperator).All() {
		if isPodSetting(path.String()) && !isInUnmanagedListItem(path, managedByEither) {
			restored.Insert(path)
		}
	}
	return restored
}

// IsUndoEntry reports whether "kubectl rollout undo" wrote an entry of managedFields. That command uses the bare
// program name as its field manager. Other commands add a suffix, such as "kubectl-rollout" for a restart.
func IsUndoEntry(entry metav1.ManagedFieldsEntry) bool {
	program := strings.TrimSuffix(entry.Manager, ".exe")
	isKubectl := program == "kubectl" || program == "oc"
	return isKubectl && entry.Operation == metav1.ManagedFieldsOperationUpdate && entry.Subresource == ""
}

// isPodSetting reports whether a field configures the pods. The markers with which kubectl and Stakater's Reloader
// trigger a restart do not count, and neither does the annotations map as a whole.
func isPodSetting(field string) bool {
	if !strings.HasPrefix(field, ".spec.template.") || field == ".spec.template.metadata.annotations" {
		return false
	}

	isRestartMarker := strings.HasSuffix(field, "/restartedAt") || strings.Contains(strings.ToLower(field), "stakater")
	return !isRestartMarker
}

// isInUnmanagedListItem reports whether a path leads through a list item, such as an injected container, that is not
// in the managed set.
func isInUnmanagedListItem(path fieldpath.Path, managed *fieldpath.Set) bool {
	for i, element := range path {
		isListItem := element.Key != nil
		if isListItem && !managed.Has(path[:i+1]) {
			return true
		}
	}
	return false
}
