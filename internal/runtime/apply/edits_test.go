package apply

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// writtenIn is an object whose fields have these managers.
func writtenIn(entries ...metav1.ManagedFieldsEntry) *metav1.ObjectMeta {
	return &metav1.ObjectMeta{ManagedFields: entries}
}

func managed(manager string, operation metav1.ManagedFieldsOperationType, owned string) metav1.ManagedFieldsEntry {
	return metav1.ManagedFieldsEntry{Manager: manager, Operation: operation, FieldsV1: metav1.NewFieldsV1(owned)}
}

func TestEditsNameTheFieldAndItsWriter(t *testing.T) {
	const apply, update = metav1.ManagedFieldsOperationApply, metav1.ManagedFieldsOperationUpdate
	const image, replicas = `{"f:spec":{"f:containers":{"k:{\"name\":\"web\"}":{"f:image":{}}}}}`, `{"f:spec":{"f:replicas":{}}}`
	const both = `{"f:spec":{"f:replicas":{},"f:containers":{"k:{\"name\":\"web\"}":{"f:image":{}}}}}`
	after := writtenIn(managed("us", apply, both))
	for name, c := range map[string]struct {
		before *metav1.ObjectMeta
		want   []Edit
	}{
		"a field that another one changed": {
			writtenIn(managed("us", apply, replicas), managed("kubectl-edit", update, image)),
			[]Edit{{Field: `spec.containers[name="web"].image`, Writer: "kubectl-edit"}},
		},
		"a field that was removed, which leaves no trace": {
			writtenIn(managed("us", apply, image)), []Edit{{Field: "spec.replicas"}},
		},
		"nothing where all of it is still ours": {writtenIn(managed("us", apply, both), managed("kubectl-edit", update, `{"f:spec":{"f:paused":{}}}`)), nil},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, edits(c.before, after, "us")); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}
