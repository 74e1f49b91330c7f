package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/kube/undo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// inheritAndWrite applies an object after taking over the fields of its previous writer: Helm, or
// the tool that restored it. A server-side apply removes only what no other manager owns, so a
// removed variable or spec.paused would stay for ever.
func (e *Engine) inheritAndWrite(
	ctx context.Context,
	desired request,
	live *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	if live == nil {
		return e.write(ctx, desired, nil)
	}

	var err error
	if len(live.GetManagedFields()) == 0 {
		// Only an apply makes the API server track fields again. It gives what is there to the manager before-first-apply.
		if live, err = e.write(ctx, desired, live); err != nil {
			return nil, err
		}
	}

	undone := fieldpath.NewSet()
	if desired.revertsUndo != nil && desired.revertsUndo(live) {
		undone = undo.Fields(live)
	}

	entries, err := inherited(live, desired.Unstructured, e.Manager, undone)
	if err == nil && entries != nil {
		live, err = e.setManagedFields(ctx, live, entries)
	}
	if err != nil {
		return nil, err
	}

	return e.write(ctx, desired, live)
}

// setManagedFields replaces the managed fields of exactly the version that was read.
func (e *Engine) setManagedFields(
	ctx context.Context,
	live *unstructured.Unstructured,
	entries []metav1.ManagedFieldsEntry,
) (*unstructured.Unstructured, error) {
	changed := live.DeepCopy()
	changed.SetManagedFields(entries)
	err := e.Client.Patch(ctx, changed, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}))
	if err != nil {
		return nil, fmt.Errorf("take over its managed fields: %w", err)
	}
	return changed, nil
}

// inherited returns the managed fields with those of earlier writers and the undone ones moved to
// the manager, nil where nothing moves.
func inherited(
	live, desired *unstructured.Unstructured,
	manager string,
	undone *fieldpath.Set,
) ([]metav1.ManagedFieldsEntry, error) {
	all := live.GetManagedFields()
	moved := staleStrategyFields(desired, live).Union(undone)
	creator := creatorOf(live, manager)
	entries := make([]metav1.ManagedFieldsEntry, 0, len(all)+1)
	for _, entry := range all {
		if entry.Manager == manager && entry.Operation == metav1.ManagedFieldsOperationApply &&
			entry.Subresource == "" {
			continue
		}
		if entry.Subresource == "" && entry.Manager != manager && (entry.Manager == creator || precedes(entry)) {
			rest := fieldpath.NewSet()
			for path := range object.FieldsOf(entry).All() {
				if inherits(path, desired, isHelm(entry)) {
					moved.Insert(path)
				} else {
					rest.Insert(path)
				}
			}
			if err := setFields(&entry, rest); err != nil {
				return nil, err
			}
		}
		if undo.IsUndoEntry(entry) {
			if err := setFields(&entry, object.FieldsOf(entry).Difference(undone)); err != nil {
				return nil, err
			}
		}

		entries = append(entries, entry)
	}

	if moved.Empty() {
		return nil, nil
	}

	ours := metav1.ManagedFieldsEntry{
		Manager:    manager,
		Operation:  metav1.ManagedFieldsOperationApply,
		APIVersion: live.GetAPIVersion(),
		FieldsType: "FieldsV1",
	}
	err := setFields(&ours, moved.Union(applied(live, manager)))
	return append(entries, ours), err
}

func setFields(entry *metav1.ManagedFieldsEntry, fields *fieldpath.Set) error {
	raw, err := fields.ToJSON()
	if err != nil {
		return fmt.Errorf("encode the fields that %s manages: %w", entry.Manager, err)
	}
	entry.FieldsV1 = metav1.NewFieldsV1(string(raw))
	return nil
}

// creatorOf returns the manager that owns most of an object which we have not applied yet.
func creatorOf(live metav1.Object, manager string) string {
	if appliedBy(live, manager) {
		return ""
	}
	creator := ""
	most := 0
	for _, entry := range live.GetManagedFields() {
		if size := object.FieldsOf(entry).Size(); entry.Subresource == "" && size > most {
			creator = entry.Manager
			most = size
		}
	}
	return creator
}

// precedes recognizes an earlier writer also after our first apply. One that restored the object wrote our labels too.
func precedes(entry metav1.ManagedFieldsEntry) bool {
	return isHelm(entry) || entry.Manager == "before-first-apply" ||
		object.FieldsOf(entry).Has(fieldpath.MakePathOrDie("metadata", "labels", object.LabelReleaseName))
}

func isHelm(entry metav1.ManagedFieldsEntry) bool {
	return slices.Contains([]string{"helm", "helm.exe", "helm-controller"}, entry.Manager)
}

// inherits decides about one field. What we inherit and do not state is removed, and a restore tool
// also owns what controllers and people had added, so that is inherited only where the chart states
// it too.
func inherits(path fieldpath.Path, desired *unstructured.Unstructured, fromHelm bool) bool {
	names := make([]string, 0, len(path))
	for _, element := range path {
		if element.FieldName == nil {
			break
		}
		names = append(names, *element.FieldName)
	}

	_, stated, _ := unstructured.NestedFieldNoCopy(desired.Object, names...)
	switch field := strings.Join(names, "."); {
	case field == "metadata.annotations."+object.AnnotationResourcePolicy:
		return stated
	case strings.HasPrefix(field, "metadata.labels."), strings.HasPrefix(field, "metadata.annotations."):
		return stated || fromHelm
	case len(names) == 0, names[0] == "metadata", names[0] == "status":
		return false
	case slices.Contains([]string{"Secret", "PersistentVolumeClaim", "Job"}, desired.GetKind()):
		return false // They hold data, or immutable fields that the cluster filled in.
	case desired.GetKind() == "ServiceAccount":
		return stated || fromHelm
	default:
		return stated || !setByOthers(field)
	}
}

// setByOthers reports whether a field is one that the cluster, an autoscaler or kubectl sets on a chart's object.
func setByOthers(field string) bool {
	return slices.Contains([]string{
		"spec.replicas",
		"spec.suspend",
		"spec.ingressClassName",
		"spec.clusterIP",
		"spec.clusterIPs",
		"spec.ipFamilies",
		"spec.ipFamilyPolicy",
		"spec.healthCheckNodePort",
		"spec.loadBalancerClass",
		"spec.loadBalancerIP",
		"spec.template.metadata.annotations",
		"spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt",
	}, field)
}
