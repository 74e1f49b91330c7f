package release

import (
	"bytes"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// labelRecord marks a record: a ConfigMap or Secret in which the operator keeps its own state about a
// resource, such as the inventory. The label's value is the name of the resource. Records do not have
// the labels of the release, so they are never pruned.
const labelRecord = "operator.gitlab.com/record-of"

// ReadRecord reads a record ConfigMap from the API server. If the ConfigMap does not exist, the result
// has only its namespace and name, and WriteRecord will create it.
func (r Reader) ReadRecord(ctx context.Context, namespace, name string) (*corev1.ConfigMap, error) {
	live := &corev1.ConfigMap{Namespace: namespace, Name: name}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(live), live); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read ConfigMap %s: %w", name, err)
	}
	return live, nil
}

// ListRecords returns the metadata of the record ConfigMaps in every namespace that a cache has.
func ListRecords(ctx context.Context, cached client.Reader) ([]metav1.PartialObjectMetadata, error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMapList"))
	if err := cached.List(ctx, list, client.HasLabels{labelRecord}); err != nil {
		return nil, fmt.Errorf("list the operator's records: %w", err)
	}
	return list.Items, nil
}

// CheckRecord returns an error if a user's ConfigMap has the name of a record, so that it is not overwritten.
func CheckRecord(live *corev1.ConfigMap, key object.ReleaseKey) error {
	if !isForeign(live, key) {
		return nil
	}
	return fmt.Errorf("the operator needs the name of ConfigMap %s and did not write it: "+
		"rename it, or hand it over with the label %s=%s", live.Name, labelRecord, key.Name)
}

// WriteRecord creates or updates a record ConfigMap. It fails if the ConfigMap has changed since
// ReadRecord returned it as live.
func (e *Engine) WriteRecord(ctx context.Context, key object.ReleaseKey, live, desired *corev1.ConfigMap) error {
	return e.createOrPatchRecord(ctx, key, "ConfigMap", live, desired.DeepCopy())
}

// DeleteRecord deletes a record ConfigMap that ReadRecord has returned as live.
// It does nothing if the ConfigMap does not exist, or belongs to a user.
func (e *Engine) DeleteRecord(ctx context.Context, key object.ReleaseKey, live *corev1.ConfigMap) error {
	if live.ResourceVersion == "" || isForeign(live, key) {
		return nil
	}

	tenant, err := e.ClientFor(key.Namespace)
	if err != nil {
		return err
	}

	if err := tenant.Delete(ctx, live); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete ConfigMap %s: %w", live.Name, err)
	}
	return nil
}

// readSecret reads a Secret. If the Secret does not exist, the result has only its namespace and name.
func readSecret(ctx context.Context, reader client.Reader, namespace, name string) (*corev1.Secret, error) {
	live := &corev1.Secret{Namespace: namespace, Name: name}
	if err := reader.Get(ctx, client.ObjectKeyFromObject(live), live); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}
	return live, nil
}

// secretRecord is the desired state of a record Secret.
type secretRecord struct {
	// dataKey is the only key of the Secret.
	dataKey string
	content []byte
	// outlivesResource is true if the Secret has no owner. Otherwise it is deleted with the resource.
	outlivesResource bool
}

// writeSecret stores a record Secret, and returns the Secret as it is then stored.
func (e *Engine) writeSecret(
	ctx context.Context, inst Instance, live *corev1.Secret, record secretRecord,
) (*corev1.Secret, error) {
	var owners []metav1.OwnerReference
	if !record.outlivesResource {
		owners = append(owners, *metav1.NewControllerRef(inst.Object, inst.Owner.GVK))
	}

	hasOwners := equality.Semantic.DeepEqual(live.OwnerReferences, owners)
	if hasOwners && bytes.Equal(live.Data[record.dataKey], record.content) {
		return live, nil
	}

	desired := live.DeepCopy()
	desired.Data = map[string][]byte{record.dataKey: record.content}
	desired.OwnerReferences = owners

	err := e.createOrPatchRecord(ctx, inst.Owner.Release, "Secret", live, desired)
	return desired, err
}

// createOrPatchRecord labels desired as a record and writes it. The API server's response updates desired.
func (e *Engine) createOrPatchRecord(
	ctx context.Context, key object.ReleaseKey, kind string, live, desired client.Object,
) error {
	tenant, err := e.ClientFor(key.Namespace)
	if err != nil {
		return err
	}

	desired.SetLabels(labels.Merge(desired.GetLabels(), labels.Set{labelRecord: key.Name}))

	if live.GetResourceVersion() == "" {
		err = tenant.Create(ctx, desired, client.FieldOwner(e.Manager))
	} else {
		patch := client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{})
		err = tenant.Patch(ctx, desired, patch, client.FieldOwner(e.Manager))
	}
	if err != nil {
		return fmt.Errorf("write %s %s: %w", kind, live.GetName(), err)
	}

	return nil
}

// isForeign reports whether an object exists but is not labelled as a record of the release.
func isForeign(live metav1.Object, key object.ReleaseKey) bool {
	exists := live.GetResourceVersion() != ""
	return exists && live.GetLabels()[labelRecord] != key.Name
}

// foreignSecretError returns the error for a user's Secret that has the name of a record.
func foreignSecretError(name string) error {
	return fmt.Errorf("the operator needs the name of Secret %s and did not write it: rename it", name)
}
