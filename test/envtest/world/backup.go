package world

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Restore plays a backup tool. It replaces every object of the kinds, written <apiVersion>/<Kind>, with a copy that has no status,
// UID, owners, finalizers or managed fields. Like Velero it leaves out finished Jobs; claims on volumes stay as they are. Edit may
// change a copy, or drop it by returning false.
func Restore(ctx context.Context, c client.Client, namespace string, kinds []string, edit func(*unstructured.Unstructured) bool) error {
	var backup []unstructured.Unstructured
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(kinds))) {
		gvk, _ := object.ParseKind(kind)
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk)
		if err := c.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return fmt.Errorf("back up %s: %w", kind, err)
		}
		backup = append(backup, slices.DeleteFunc(list.Items, func(u unstructured.Unstructured) bool {
			return u.GetNamespace() == "" || gvk.Kind == "PersistentVolumeClaim" || u.GetName() == "default" || u.GetName() == "kube-root-ca.crt"
		})...)
	}
	for _, u := range backup {
		err := c.Patch(ctx, u.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
		if err == nil {
			err = c.Delete(ctx, u.DeepCopy(), client.PropagationPolicy(metav1.DeletePropagationBackground))
		}
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete %s: %w", object.RefOf(&u), err)
		}
	}
	for _, u := range backup {
		if _, finished, _ := unstructured.NestedString(u.Object, "status", "completionTime"); finished {
			continue
		}
		if stripClusterState(&u); edit != nil && !edit(&u) {
			continue
		}
		if err := c.Create(ctx, &u, client.FieldOwner("backup-tool")); err != nil {
			return fmt.Errorf("restore %s: %w", object.RefOf(&u), err)
		}
	}
	return nil
}

func stripClusterState(u *unstructured.Unstructured) {
	delete(u.Object, "status")
	for _, field := range []string{"uid", "resourceVersion", "ownerReferences", "managedFields", "finalizers"} {
		unstructured.RemoveNestedField(u.Object, "metadata", field)
	}
	if u.GetKind() == "Job" {
		unstructured.RemoveNestedField(u.Object, "spec", "selector")
		for _, label := range []string{"controller-uid", "batch.kubernetes.io/controller-uid"} {
			unstructured.RemoveNestedField(u.Object, "spec", "template", "metadata", "labels", label)
		}
	}
}

// AsHelm is an edit for Restore that turns the objects of a release into those of the Helm release of its name, and drops the
// operator's own ConfigMaps.
func AsHelm(u *unstructured.Unstructured) bool {
	if of, ok := object.ReleaseOf(u); ok {
		for label := range of.Labels() {
			unstructured.RemoveNestedField(u.Object, "metadata", "labels", label)
		}
		u.SetAnnotations(map[string]string{"meta.helm.sh/release-name": of.Name, "meta.helm.sh/release-namespace": of.Namespace})
	}
	return u.GetLabels()["operator.gitlab.com/record-of"] == ""
}
