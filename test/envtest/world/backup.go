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

// Restore simulates a backup tool. It replaces every object of the kinds, written <apiVersion>/<Kind>, with a copy
// that has no status, UID, owners, finalizers or managed fields. Like Velero it leaves out finished Jobs.
// PersistentVolumeClaims stay as they are. If edit is not nil, it may change a copy, or drop it by returning false.
func Restore(
	ctx context.Context,
	c client.Client,
	namespace string,
	kinds []string,
	edit func(*unstructured.Unstructured) bool,
) error {
	backup, err := backUp(ctx, c, namespace, kinds)
	if err != nil {
		return err
	}

	for _, u := range backup {
		if err := forceDelete(ctx, c, &u); err != nil {
			return err
		}
	}

	for _, u := range backup {
		if _, finished, _ := unstructured.NestedString(u.Object, "status", "completionTime"); finished {
			continue
		}
		stripClusterState(&u)
		if edit != nil && !edit(&u) {
			continue
		}
		if err := c.Create(ctx, &u, client.FieldOwner("backup-tool")); err != nil {
			return fmt.Errorf("restore %s: %w", object.RefOf(&u), err)
		}
	}
	return nil
}

// backUp lists the objects that Restore replaces.
func backUp(
	ctx context.Context,
	c client.Client,
	namespace string,
	kinds []string,
) ([]unstructured.Unstructured, error) {
	var backup []unstructured.Unstructured
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(kinds))) {
		gvk, _ := object.ParseKind(kind)
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk)
		if err := c.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return nil, fmt.Errorf("back up %s: %w", kind, err)
		}

		for _, u := range list.Items {
			isInEveryNamespace := u.GetName() == "default" || u.GetName() == "kube-root-ca.crt"
			if u.GetNamespace() != "" && gvk.Kind != "PersistentVolumeClaim" && !isInEveryNamespace {
				backup = append(backup, u)
			}
		}
	}
	return backup, nil
}

// forceDelete removes the finalizers of an object and deletes it, unless it is gone already.
func forceDelete(ctx context.Context, c client.Client, u *unstructured.Unstructured) error {
	err := c.Patch(ctx, u.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
	if err == nil {
		err = c.Delete(ctx, u.DeepCopy(), client.PropagationPolicy(metav1.DeletePropagationBackground))
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s: %w", object.RefOf(u), err)
	}
	return nil
}

// stripClusterState removes what the cluster has added to an object, including the generated selector of a Job.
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

// AsHelm is an edit for Restore. It marks the objects of a release as belonging to the Helm release of the same name,
// and drops the operator's own records.
func AsHelm(u *unstructured.Unstructured) bool {
	if of, ok := object.ReleaseOf(u); ok {
		for label := range of.Labels() {
			unstructured.RemoveNestedField(u.Object, "metadata", "labels", label)
		}
		u.SetAnnotations(
			map[string]string{"meta.helm.sh/release-name": of.Name, "meta.helm.sh/release-namespace": of.Namespace},
		)
	}
	return u.GetLabels()["operator.gitlab.com/record-of"] == ""
}
