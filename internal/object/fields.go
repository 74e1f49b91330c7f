package object

import (
	"bytes"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// FieldsOf returns the fields that one entry of metadata.managedFields owns.
// The API server writes these entries, so an unreadable entry is not reported and counts as owning nothing.
func FieldsOf(entry metav1.ManagedFieldsEntry) *fieldpath.Set {
	fields := fieldpath.NewSet()
	if entry.FieldsV1 == nil {
		return fields
	}

	if err := fields.FromJSON(bytes.NewReader(entry.FieldsV1.GetRawBytes())); err != nil {
		return fieldpath.NewSet() // Discard any fields that were read before the error.
	}
	return fields
}
