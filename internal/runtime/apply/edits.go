package apply

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Edit is a field that another writer changed and an apply put right.
type Edit struct {
	// Field is the path, such as spec.template.spec.containers[name="webservice"].image. It holds no value.
	Field string
	// Writer is the field manager, such as kubectl-edit; empty where the field was removed, which leaves no trace of who did it.
	Writer string
}

// edits returns the fields that a manager owns again after an apply: the API server takes a field from its manager when
// another one changes its value.
func edits(before, after metav1.Object, manager string) []Edit {
	regained := applied(after, manager).Difference(applied(before, manager)).Leaves()
	var out []Edit
	for path := range regained.All() {
		edit := Edit{Field: strings.TrimPrefix(path.String(), ".")}
		for _, entry := range before.GetManagedFields() {
			if entry.Manager != manager && object.FieldsOf(entry).Has(path) {
				edit.Writer = entry.Manager
			}
		}
		out = append(out, edit)
	}
	return out
}

// applied returns the fields that a manager owns by its applies.
func applied(o metav1.Object, manager string) *fieldpath.Set {
	for _, entry := range o.GetManagedFields() {
		if entry.Manager == manager && entry.Operation == metav1.ManagedFieldsOperationApply && entry.Subresource == "" {
			return object.FieldsOf(entry)
		}
	}
	return fieldpath.NewSet()
}
