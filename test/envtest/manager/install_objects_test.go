//go:build bridge

package manager_test

import (
	"context"
	"slices"
	"testing"

	. "github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/test/install"
)

const projectRoot = "../../.."

func createNamespaces(t *testing.T, server *world.Server, names ...string) {
	t.Helper()
	for _, name := range names {
		must(t, server.Live.Create(t.Context(), &corev1.Namespace{Name: name}))
	}
}

// createInstallation creates the objects of an installation, and waits until its CRDs are served.
func createInstallation(t *testing.T, server *world.Server, objects []*unstructured.Unstructured) {
	t.Helper()
	for _, object := range withoutHooksAndNamespace(objects) {
		must(t, server.Live.Create(t.Context(), object.DeepCopy()))
	}

	crds := objectsOfKind[apiextensionsv1.CustomResourceDefinition](t, objects, "CustomResourceDefinition")
	wait := envtest.CRDInstallOptions{MaxTime: patience, PollInterval: poll}
	must(t, envtest.WaitForCRDs(server.Config, crds, wait))
}

// removeInstallation deletes the objects, and the lease and the CA of their pods, so that the next pods find nothing.
func removeInstallation(t *testing.T, server *world.Server, objects []*unstructured.Unstructured) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	for _, object := range withoutHooksAndNamespace(objects) {
		must(t, client.IgnoreNotFound(server.Live.Delete(ctx, object)))
	}
	for _, kind := range []client.Object{&coordinationv1.Lease{}, &corev1.Secret{}} {
		must(t, server.Live.DeleteAllOf(ctx, kind, client.InNamespace(install.Namespace)))
	}

	NewWithT(t).Eventually(func(g Gomega) {
		var crds metav1.PartialObjectMetadataList
		crds.SetGroupVersionKind(apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinitionList"))
		g.Expect(server.Live.List(ctx, &crds)).To(Succeed())
		g.Expect(crds.Items).To(BeEmpty())
	}, patience, poll).Should(Succeed())
}

// withoutHooksAndNamespace leaves out Helm's hooks, and the namespace, which no controller here could delete again.
func withoutHooksAndNamespace(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(objects), func(object *unstructured.Unstructured) bool {
		return object.GetKind() == "Namespace" || object.GetAnnotations()["helm.sh/hook"] != ""
	})
}

// objectsOfKind converts the objects of one kind to their Go type.
func objectsOfKind[T any](t *testing.T, objects []*unstructured.Unstructured, kind string) []*T {
	t.Helper()
	var converted []*T
	for _, object := range objects {
		if object.GetKind() != kind {
			continue
		}
		typed := new(T)
		must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed))
		converted = append(converted, typed)
	}
	return converted
}
