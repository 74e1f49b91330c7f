package apply

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/kube/undo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// untrackedFieldsManager is the field manager to which the API server assigns the existing fields of an object
// that had no managed fields before its first server-side apply.
const untrackedFieldsManager = "before-first-apply"

// inheritAndWrite applies an object after taking over the fields of its previous writer, such as Helm or a tool
// that restored it from a backup. live is nil if the object does not exist.
//
// A server-side apply removes a field only if no other manager owns it. Without the takeover, spec.paused or an
// environment variable that the chart no longer renders would stay forever.
func (e *Engine) inheritAndWrite(
	ctx context.Context,
	desired request,
	live *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	if live == nil {
		return e.write(ctx, desired, nil)
	}

	// Once the managed fields are lost, only an apply makes the API server track them again.
	if len(live.GetManagedFields()) == 0 {
		tracked, err := e.write(ctx, desired, live)
		if err != nil {
			return nil, err
		}
		live = tracked
	}

	// The caller can also ask to remove the fields that "kubectl rollout undo" has set.
	undoFields := fieldpath.NewSet()
	if desired.revertsUndo != nil && desired.revertsUndo(live) {
		undoFields = undo.Fields(live)
	}

	entries, err := transferManagedFields(live, desired.Unstructured, e.Manager, undoFields)
	if err != nil {
		return nil, err
	}
	if entries != nil {
		live, err = e.setManagedFields(ctx, live, entries)
		if err != nil {
			return nil, err
		}
	}

	return e.write(ctx, desired, live)
}

// setManagedFields replaces the managed fields of an object. It fails if the object has changed since it was read.
func (e *Engine) setManagedFields(
	ctx context.Context,
	live *unstructured.Unstructured,
	entries []metav1.ManagedFieldsEntry,
) (*unstructured.Unstructured, error) {
	updated := live.DeepCopy()
	updated.SetManagedFields(entries)

	patch := client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{})
	if err := e.Client.Patch(ctx, updated, patch); err != nil {
		return nil, fmt.Errorf("take over its managed fields: %w", err)
	}
	return updated, nil
}

// transferManagedFields computes new managed fields for a live object. In them, the given manager also owns the
// fields inherited from previous writers, the undoFields, and any stale rollingUpdate settings.
// It returns nil if there is nothing to transfer.
func transferManagedFields(
	live, desired *unstructured.Unstructured,
	manager string,
	undoFields *fieldpath.Set,
) ([]metav1.ManagedFieldsEntry, error) {
	transferred := staleRollingUpdateFields(desired, live).Union(undoFields)
	creator := guessCreator(live, manager)

	liveEntries := live.GetManagedFields()
	entries := make([]metav1.ManagedFieldsEntry, 0, len(liveEntries)+1)
	for _, entry := range liveEntries {
		isOwn := entry.Manager == manager
		if isOwn && entry.Operation == metav1.ManagedFieldsOperationApply && entry.Subresource == "" {
			continue // This entry is rebuilt below.
		}

		if !isOwn && isPreviousWriter(entry, creator) {
			inherited, remaining := splitInheritedFields(entry, desired)
			transferred = transferred.Union(inherited)
			if err := setEntryFields(&entry, remaining); err != nil {
				return nil, err
			}
		}

		if undo.IsUndoEntry(entry) {
			remaining := object.FieldsOf(entry).Difference(undoFields)
			if err := setEntryFields(&entry, remaining); err != nil {
				return nil, err
			}
		}

		entries = append(entries, entry)
	}

	if transferred.Empty() {
		return nil, nil
	}

	ownEntry := metav1.ManagedFieldsEntry{
		Manager:    manager,
		Operation:  metav1.ManagedFieldsOperationApply,
		APIVersion: live.GetAPIVersion(),
		FieldsType: "FieldsV1",
	}
	ownFields := transferred.Union(applied(live, manager))
	err := setEntryFields(&ownEntry, ownFields)
	return append(entries, ownEntry), err
}

// guessCreator returns the field manager that owns the most fields of an object, and so has probably created it.
// It returns "" once the given manager has applied the object.
func guessCreator(live metav1.Object, manager string) string {
	if appliedBy(live, manager) {
		return ""
	}

	creator := ""
	mostFields := 0
	for _, entry := range live.GetManagedFields() {
		fieldCount := object.FieldsOf(entry).Size()
		if entry.Subresource == "" && fieldCount > mostFields {
			creator = entry.Manager
			mostFields = fieldCount
		}
	}
	return creator
}

// isPreviousWriter reports whether an entry belongs to a tool that wrote the whole object before the operator did.
// Apart from the creator, these tools are recognized even after the operator's first apply.
func isPreviousWriter(entry metav1.ManagedFieldsEntry, creator string) bool {
	if entry.Subresource != "" {
		return false
	}
	if entry.Manager == creator || entry.Manager == untrackedFieldsManager || isHelm(entry.Manager) {
		return true
	}

	// A tool that has restored the object has also written the operator's labels.
	releaseLabel := fieldpath.MakePathOrDie("metadata", "labels", object.LabelReleaseName)
	return object.FieldsOf(entry).Has(releaseLabel)
}

func isHelm(manager string) bool {
	return manager == "helm" || manager == "helm.exe" || manager == "helm-controller"
}

// splitInheritedFields divides the fields of a previous writer between the operator and that writer.
func splitInheritedFields(
	entry metav1.ManagedFieldsEntry,
	desired *unstructured.Unstructured,
) (inherited, remaining *fieldpath.Set) {
	inherited = fieldpath.NewSet()
	remaining = fieldpath.NewSet()

	for path := range object.FieldsOf(entry).All() {
		if shouldInherit(path, desired, entry.Manager) {
			inherited.Insert(path)
		} else {
			remaining.Insert(path)
		}
	}
	return inherited, remaining
}

// shouldInherit decides whether the operator takes over one field from a previous writer.
//
// The next apply removes an inherited field that the chart does not render. A restore tool also owns the fields
// that controllers and users had added, such as their annotations, so these are inherited only if they are rendered.
func shouldInherit(path fieldpath.Path, desired *unstructured.Unstructured, previousManager string) bool {
	names := leadingFieldNames(path)
	field := strings.Join(names, ".")
	kind := desired.GetKind()
	_, isRendered, _ := unstructured.NestedFieldNoCopy(desired.Object, names...)

	switch {
	case field == "metadata.annotations."+object.AnnotationResourcePolicy:
		return isRendered // Removing this annotation could let a kept object be deleted.
	case strings.HasPrefix(field, "metadata.labels."), strings.HasPrefix(field, "metadata.annotations."):
		return isRendered || isHelm(previousManager)
	case len(names) == 0, names[0] == "metadata", names[0] == "status":
		return false
	case kind == "Secret", kind == "PersistentVolumeClaim", kind == "Job":
		return false // These kinds hold data, or immutable fields that the cluster has filled in.
	case kind == "ServiceAccount":
		return isRendered || isHelm(previousManager)
	default:
		return isRendered || !isSetOutsideChart(field)
	}
}

// leadingFieldNames returns a path up to its first list item, such as ["spec", "ports"] for spec.ports[port=80].name.
func leadingFieldNames(path fieldpath.Path) []string {
	names := make([]string, 0, len(path))
	for _, element := range path {
		if element.FieldName == nil {
			break
		}
		names = append(names, *element.FieldName)
	}
	return names
}

// isSetOutsideChart reports whether the cluster, an autoscaler or kubectl commonly sets a field on a chart's object.
func isSetOutsideChart(field string) bool {
	switch field {
	case "spec.replicas",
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
		"spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt":
		return true
	default:
		return false
	}
}

func setEntryFields(entry *metav1.ManagedFieldsEntry, fields *fieldpath.Set) error {
	encoded, err := fields.ToJSON()
	if err != nil {
		return fmt.Errorf("encode the fields that %s manages: %w", entry.Manager, err)
	}

	entry.FieldsV1 = metav1.NewFieldsV1(string(encoded))
	return nil
}
